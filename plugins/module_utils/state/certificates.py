# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read, verify and issue the certificates of a swarm node. Pure.

A node certificate says O = cluster ID, OU = swarm-manager or swarm-worker, CN = node ID (moby/swarmkit
ca/certificates.go). Its file may hold an intermediate after the leaf, and the file of the root CA two roots while the CA
is being rotated.
"""

from __future__ import annotations

import base64
import binascii
import dataclasses
import datetime
import hashlib
import re
import typing as t

from ..errors import BadArchive
from ..host.software.requirements import missing_requirement

try:
    from cryptography import x509
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
    from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

    HAS_CRYPTOGRAPHY = True
except Exception:  # a broken library can raise anything
    HAS_CRYPTOGRAPHY = False

_PEM = re.compile(rb"-----BEGIN CERTIFICATE-----\s(.*?)-----END CERTIFICATE-----\n?", re.DOTALL)
_ROLES = {"swarm-manager": "manager", "swarm-worker": "worker"}
_READ = "read the certificate"
_DAMAGED = "The file is damaged; use another backup, or copy it again"
#: How far back the validity of a node certificate begins (moby/swarmkit ca/certificates.go, CertBackdate).
_BACKDATE = datetime.timedelta(hours=1)
#: Seconds (moby/swarmkit ca/certificates.go, DefaultNodeCertExpiration).
_DEFAULT_LIFETIME = 90 * 86400
#: 20 years (moby/swarmkit ca/certificates.go, RootCAExpiration).
_ROOT_LIFETIME = datetime.timedelta(seconds=630720000)


@dataclasses.dataclass(frozen=True)
class Certificate:
    """A node certificate: its identity, validity period (ISO 8601 in UTC) and public key.

    An engine does not start a swarm with an expired certificate. The key is SubjectPublicKeyInfo, DER.
    """

    node_id: str
    role: str
    cluster_id: str
    not_before: str
    not_after: str
    public_key: bytes = dataclasses.field(repr=False)


def require_cryptography(attempted: str) -> None:
    """Raise MissingLibrary unless cryptography is usable."""
    if not HAS_CRYPTOGRAPHY:
        raise missing_requirement(attempted, "cryptography")


def describe(pem: bytes) -> Certificate:
    """Parse the first certificate of a file into a node's identity, validity period and public key."""
    certificate = _load(pem)[0]
    subject = {attribute.oid: str(attribute.value) for attribute in certificate.subject}
    role = _ROLES.get(subject.get(NameOID.ORGANIZATIONAL_UNIT_NAME, ""))
    node_id = subject.get(NameOID.COMMON_NAME)
    cluster_id = subject.get(NameOID.ORGANIZATION_NAME)
    if role is None or not node_id or not cluster_id:
        raise BadArchive(_READ, "it is not the certificate of a swarm node", "Specify a swarm node's state directory")
    return Certificate(
        node_id=node_id,
        role=role,
        cluster_id=cluster_id,
        not_before=_iso(certificate, "not_valid_before"),
        not_after=_iso(certificate, "not_valid_after"),
        public_key=certificate.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
        ),
    )


def issued(pem: bytes) -> str:
    """Return when the first certificate of a file becomes valid. Swarm backdates a new root CA by five minutes."""
    return _iso(_load(pem)[0], "not_valid_before")


def expires(pem: bytes) -> str:
    """Return when the first certificate of a file expires, as ISO 8601 in UTC."""
    return _iso(_load(pem)[0], "not_valid_after")


def digest(pem: bytes) -> str:
    """Return the hexadecimal SHA-256 of the DER form of the first certificate of a file. Needs no library."""
    return hashlib.sha256(_blocks(pem)[0]).hexdigest()


def is_issued_by(pem: bytes, roots: bytes) -> bool:
    """Whether the leaf in swarm-node.crt chains to a root in swarm-root-ca.crt, directly or via an intermediate."""
    leaf, *intermediates = _load(pem)
    anchors = _load(roots)
    trusted = list(anchors)
    for intermediate in intermediates:
        if any(_signed_by(intermediate, anchor) for anchor in anchors):
            trusted.append(intermediate)
    return any(_signed_by(leaf, issuer) for issuer in trusted)


def reissue(pem: bytes, *, ca_certificate: bytes, ca_key: bytes, now: float) -> bytes:
    """Reissue a node certificate from now, with the same subject, names, key, usages and lifetime.

    Args:
        pem: Content of swarm-node.crt; what follows the first certificate is kept.
        ca_certificate: The root CA certificate, PEM.
        ca_key: Its private key, PEM.
        now: Seconds since 1970.
    """
    old = _load(pem)[0]
    issued = _sign(
        x509.CertificateBuilder().subject_name(old.subject).public_key(old.public_key()),
        [(extension.value, extension.critical) for extension in old.extensions],
        ca_certificate=ca_certificate,
        ca_key=ca_key,
        now=now,
        validity=_moment(old, "not_valid_after") - _moment(old, "not_valid_before"),
    )
    return _PEM.sub(lambda dummy: issued, pem, count=1)


def extend_root(pem: bytes, *, ca_key: bytes, now: float) -> bytes:
    """Reissue a root CA certificate so that it lasts 20 years from now.

    It keeps its subject and key, so node certificates stay valid, and its start date, which tells the age of the key.
    """
    old = _load(pem)[0]
    begin = _moment(old, "not_valid_before").replace(tzinfo=datetime.timezone.utc)
    extended = _sign(
        x509.CertificateBuilder().subject_name(old.subject).public_key(old.public_key()),
        [(extension.value, extension.critical) for extension in old.extensions],
        ca_certificate=pem,
        ca_key=ca_key,
        now=(begin + _BACKDATE).timestamp(),
        validity=datetime.timedelta(seconds=int(now) - begin.timestamp()) + _ROOT_LIFETIME,
    )
    return _PEM.sub(lambda dummy: extended, pem, count=1)


def issue(
    *,
    cluster_id: str,
    node_id: str,
    role: str,
    public_key: bytes,
    ca_certificate: bytes,
    ca_key: bytes,
    now: float,
    lifetime: int = 0,
) -> bytes:
    """Issue a node certificate as Swarm does (moby/swarmkit ca/certificates.go, PrepareCSR(), and ca/config.go).

    Args:
        cluster_id: ID of the swarm.
        node_id: ID of the node.
        role: `manager` or `worker`.
        public_key: The node's key, as SubjectPublicKeyInfo in DER.
        ca_certificate: The root CA certificate, PEM.
        ca_key: Its private key, PEM.
        now: Seconds since 1970.
        lifetime: Seconds for which it is valid; 0 for Swarm's default.
    """
    authority = _load(ca_certificate)[0]
    unit = f"swarm-{role}"
    key: t.Any = serialization.load_der_public_key(public_key)
    subject = {
        NameOID.ORGANIZATION_NAME: cluster_id,
        NameOID.ORGANIZATIONAL_UNIT_NAME: unit,
        NameOID.COMMON_NAME: node_id,
    }
    names = [unit, node_id, "swarm-ca"] if role == "manager" else [unit, node_id]
    usage = x509.KeyUsage(
        digital_signature=True,
        content_commitment=False,
        key_encipherment=True,
        data_encipherment=False,
        key_agreement=False,
        key_cert_sign=False,
        crl_sign=False,
        encipher_only=False,
        decipher_only=False,
    )
    authority_key_ids = []
    for inherited in authority.extensions:
        if isinstance(inherited.value, x509.SubjectKeyIdentifier):
            authority_key_ids.append(x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(inherited.value))
    extensions: list[tuple[t.Any, bool]] = [
        (usage, True),
        (x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH]), False),
        (x509.BasicConstraints(ca=False, path_length=None), True),
        (x509.SubjectKeyIdentifier.from_public_key(key), False),
        *((key_id, False) for key_id in authority_key_ids),
        (x509.SubjectAlternativeName([x509.DNSName(name) for name in names]), False),
    ]
    name = x509.Name([x509.NameAttribute(oid, value) for oid, value in subject.items()])
    return _sign(
        x509.CertificateBuilder().subject_name(name).public_key(key),
        extensions,
        ca_certificate=ca_certificate,
        ca_key=ca_key,
        now=now,
        validity=datetime.timedelta(seconds=lifetime or _DEFAULT_LIFETIME) + _BACKDATE,
    )


def _sign(
    builder: t.Any,
    extensions: t.Iterable[tuple[t.Any, bool]],
    *,
    ca_certificate: bytes,
    ca_key: bytes,
    now: float,
    validity: datetime.timedelta,
) -> bytes:
    """Sign a certificate with the CA key, adding its validity and extensions, and return PEM. Each extension is critical or not."""
    attempted = "issue a node certificate"
    authority = _load(ca_certificate)[0]
    try:
        key: t.Any = serialization.load_pem_private_key(ca_key, password=None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        raise BadArchive(attempted, "the CA key of the swarm cannot be read", _DAMAGED) from None
    if key.public_key().public_numbers() != authority.public_key().public_numbers():
        raise BadArchive(attempted, "the CA key does not match the CA certificate", _DAMAGED)
    begin = datetime.datetime.fromtimestamp(int(now), tz=datetime.timezone.utc) - _BACKDATE
    builder = builder.issuer_name(authority.subject).serial_number(x509.random_serial_number())
    builder = builder.not_valid_before(begin).not_valid_after(begin + validity)
    for value, critical in extensions:
        builder = builder.add_extension(value, critical=critical)
    return t.cast(bytes, builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))


def _blocks(pem: bytes) -> list[bytes]:
    """Return the DER form of each certificate of a file."""
    try:
        found = [base64.b64decode(b"".join(body.split()), validate=True) for body in _PEM.findall(pem)]
    except binascii.Error:
        raise BadArchive(_READ, "it is not base64", _DAMAGED) from None
    if not found:
        raise BadArchive(_READ, "there is no PEM certificate in the file", _DAMAGED)
    return found


def _load(pem: bytes) -> list[t.Any]:
    """Return the certificates of a file, at least one."""
    require_cryptography(_READ)
    try:
        found = [x509.load_der_x509_certificate(der) for der in _blocks(pem)]
        for certificate in found:
            certificate.public_key()  # newer versions parse it only when asked
    except ValueError:
        raise BadArchive(_READ, "it is not an X.509 certificate", _DAMAGED) from None
    return found


def _iso(certificate: t.Any, attribute: str) -> str:
    return str(_moment(certificate, attribute).strftime("%Y-%m-%dT%H:%M:%SZ"))


def _moment(certificate: t.Any, attribute: str) -> t.Any:
    """Read the start or the end of a certificate's validity. cryptography 42 deprecated the attributes without time zone."""
    return getattr(certificate, attribute + "_utc", None) or getattr(certificate, attribute)


def _signed_by(certificate: t.Any, issuer: t.Any) -> bool:
    if certificate.issuer != issuer.subject:
        return False
    key = issuer.public_key()
    algorithm = certificate.signature_hash_algorithm
    scheme = (padding.PKCS1v15(), algorithm) if isinstance(key, rsa.RSAPublicKey) else (ec.ECDSA(algorithm),)
    try:
        key.verify(certificate.signature, certificate.tbs_certificate_bytes, *scheme)
    except (InvalidSignature, TypeError):  # an external CA may use RSA; other kinds of keys are unknown to swarms
        return False
    return True
