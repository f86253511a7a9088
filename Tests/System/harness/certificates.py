"""Certificate authorities, and certificates for servers and clients on this machine."""

import ssl
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from .checks import run

NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]


@dataclass(frozen=True)
class Certificate:
    file: Path
    key: Path
    serial: int


class Authority:
    """Its files, and those that it issues, are `NAME.crt` and `NAME.key` in the folder."""

    def __init__(self, folder: Path, name: str) -> None:
        self.folder, self.file, self.key = folder, folder / f"{name}.crt", folder / f"{name}.key"
        self._serial = 1000
        run("openssl", "req", "-x509", *NEW_KEY, "-days", 30, "-subj", f"/CN={name}",
            "-keyout", self.key, "-out", self.file)

    def issue(self, name: str, common_name: str | None = None, usage: str = "serverAuth,clientAuth",
              addresses: Sequence[str] = ("127.0.0.1",), hosts: Sequence[str] = ()) -> Certificate:
        """Each has a new serial number, also one that replaces the files of another."""
        self._serial += 1
        issued = Certificate(self.folder / f"{name}.crt", self.folder / f"{name}.key", self._serial)
        extensions = self.folder / f"{name}.extensions"
        names = "".join(f",IP:{address}" for address in addresses) + "".join(f",DNS:{host}" for host in hosts)
        extensions.write_text(f"extendedKeyUsage={usage}\nsubjectAltName=DNS:localhost{names}\n")
        request = run("openssl", "req", *NEW_KEY, "-subj", f"/CN={common_name or name}", "-keyout", issued.key)
        run("openssl", "x509", "-req", "-CA", self.file, "-CAkey", self.key, "-set_serial", issued.serial,
            "-days", 30, "-extfile", extensions, "-out", issued.file, stdin=request)
        return issued

    def client_context(self, certificate: Certificate | None = None) -> ssl.SSLContext:
        """For a client that trusts this authority."""
        context = ssl.create_default_context(cafile=self.file)
        # Since Python 3.13 it would require extensions that these certificates lack.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if certificate:
            context.load_cert_chain(certificate.file, certificate.key)
        return context
