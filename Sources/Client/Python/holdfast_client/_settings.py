"""Where the cluster is, and how to log in."""

import contextlib
import os
import re
import time
import urllib.parse
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, NamedTuple

from . import _revocations

if TYPE_CHECKING:
    import ssl

_UNITS = {"ms": 0.001, "s": 1, "m": 60, "h": 3_600, "d": 86_400}
_ETCDCTL_NAMES = {"TIMEOUT": "COMMAND_TIMEOUT", "CERT_KEY": "KEY"}
_RENEWAL_SECONDS = 2


class Trust(NamedTuple):
    context: "ssl.SSLContext"
    revoked: _revocations.Revoked


class Certificates:
    """Loads the files again when they have changed. While they are invalid, the previous ones stay in use."""

    def __init__(self, authorities: str, certificate: str, key: str, skips_verification: bool) -> None:
        self._files, self._skips_verification = (authorities, certificate, key), skips_verification
        self._loaded, until = self._stamps(), time.monotonic() + _RENEWAL_SECONDS
        while True:
            try:
                self._trust = _tls(*self._files, skips_verification)
                return
            except ValueError as error:
                # A renewal replaces the key and the certificate one after the other.
                if getattr(error.__cause__, "reason", "") != "KEY_VALUES_MISMATCH" or not self._await_change(until):
                    raise

    def _await_change(self, until: float) -> bool:
        # A pipe cannot be read again.
        while all(map(os.path.isfile, filter(None, self._files))):
            if (stamps := self._stamps()) != self._loaded:
                self._loaded = stamps
                return True
            if time.monotonic() >= until:
                break
            time.sleep(0.01)
        return False

    def _stamps(self) -> list[tuple[int, int]]:
        with contextlib.suppress(OSError):
            return [(found.st_ino, found.st_ctime_ns) for found in map(os.stat, filter(os.path.isfile, self._files))]
        return []

    def current(self) -> Trust:
        if (stamps := self._stamps()) != self._loaded:
            with contextlib.suppress(ValueError):
                self._trust, self._loaded = _tls(*self._files, self._skips_verification), stamps
        return self._trust


@dataclass(frozen=True, eq=False)
class Endpoint:
    """An entry of the list. Two spellings of one address are two entries, and each has its turn."""

    host: str
    port: int
    tls: Certificates | None

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


@dataclass(frozen=True)
class Settings:
    """What is left out comes from the environment variables of `holdfast`, such as HOLDFAST_ENDPOINTS.

    Client(Settings("10.0.0.1:2379,10.0.0.2:2379", user="app", password=secret, cacert="ca.pem"))
    """

    endpoints: str | Sequence[str] | None = None
    #: Seconds for one request, with all its retries. The default is 10.
    timeout: float | None = None
    user: str | None = None
    password: str | None = field(default=None, repr=False)
    cacert: str | None = None
    cert: str | None = None
    cert_key: str | None = None
    insecure_skip_tls_verify: bool | None = None
    #: Fencing tokens for all writes, as `holdfast lock` passes them to its program in HOLDFAST_FENCE.
    fences: Sequence[str] | None = None


class Configuration:
    """Settings that are complete and checked."""

    def __init__(self, settings: Settings, environment: Mapping[str, str] = os.environ) -> None:
        def variable(name: str) -> str:
            names = [f"HOLDFAST_{name}", f"ETCDCTL_{_ETCDCTL_NAMES.get(name, name)}"]
            return next(filter(None, map(environment.get, names)), "")

        def text(name: str) -> str:
            given: str | os.PathLike[str] | None = getattr(settings, name.lower())
            return variable(name) if given is None else os.fspath(given)

        self.given = settings
        self.timeout = _seconds(variable("TIMEOUT") or "10s") if settings.timeout is None else settings.timeout
        if not self.timeout > 0:
            raise ValueError("the timeout must be above 0")
        self.user, self.password = text("USER"), text("PASSWORD")
        # As for the commands, a name can have a colon if its variable repeats the password, or both are arguments.
        if settings.user is None and self.password and self.user.endswith(f":{self.password}"):
            self.user = self.user.removesuffix(f":{self.password}")
        elif ":" in self.user and None in (settings.user, settings.password):
            self.user, password = self.user.split(":", 1)
            self.password = password if settings.password is None else settings.password
        if self.user and not self.password:
            raise ValueError(f"missing password of {self.user}: set HOLDFAST_PASSWORD")
        fences = environment.get("HOLDFAST_FENCE", "").split() if settings.fences is None else settings.fences
        # The `fence` of several locks has a token for each.
        self.fences = tuple(token for fence in fences for token in fence.split(" "))
        for fence in self.fences:
            if not re.fullmatch(r"\w+/[!-~]*=\d+", fence, re.ASCII):
                raise ValueError(f"{fence!r} is no fencing token: use one such as held/jobs=42")
        given = variable("ENDPOINTS") or "127.0.0.1:2379" if settings.endpoints is None else settings.endpoints
        urls = re.findall(r"[^\s,]+", given if isinstance(given, str) else ",".join(given))
        skips = settings.insecure_skip_tls_verify
        if skips is None:
            word = variable("INSECURE_SKIP_TLS_VERIFY").lower()
            skips = word in ("1", "t", "true")
            if not skips and word not in ("", "0", "f", "false"):
                raise ValueError("HOLDFAST_INSECURE_SKIP_TLS_VERIFY must be true or false")
        names_tls = any(url.lower().startswith("https:") for url in urls)
        wants_tls = bool(text("CACERT") or text("CERT") or skips or names_tls)
        urls = [url if "://" in url else f"{'https' if wants_tls else 'http'}://{url}" for url in urls]
        has_tls = any(url.lower().startswith("https:") for url in urls)
        tls = Certificates(text("CACERT"), text("CERT"), text("CERT_KEY"), skips) if has_tls else None
        self.urls = tuple(dict.fromkeys(urls))
        self.endpoints = [_endpoint(url, tls) for url in self.urls]
        if not self.endpoints:
            raise ValueError("there are no endpoints: give the members' addresses, such as 10.0.0.1:2379")


def _seconds(text: str) -> float:
    part = r"(\d*\.?\d+)(ms|s|m|h|d)"
    if not re.fullmatch(f"({part})+", text.strip()):
        raise ValueError(f"HOLDFAST_TIMEOUT {text!r}: use a duration such as 5s or 500ms")
    return sum(float(number) * _UNITS[unit] for number, unit in re.findall(part, text))


def _endpoint(url: str, tls: Certificates | None) -> Endpoint:
    try:
        parts = urllib.parse.urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and parts.path in ("", "/"):
            host = parts.hostname.encode("idna").decode()
            return Endpoint(host, parts.port or 2379, tls if parts.scheme == "https" else None)
    except ValueError:
        pass
    raise ValueError(f"endpoint {url!r}: use HOST:PORT, http://HOST:PORT or https://HOST:PORT")


def _tls(authorities: str, certificate: str, key: str, skips_verification: bool) -> Trust:
    # It takes long to import, so only a client with TLS does that.
    import ssl

    try:
        context = ssl.create_default_context(cafile=authorities or None)
        # A pipe cannot be read again.
        revoked = _revocations.read(authorities) if os.path.isfile(authorities) and not skips_verification else set()
        if certificate:
            context.load_cert_chain(certificate, key or None)
    except OSError as error:
        files = ", ".join(filter(None, [authorities, certificate, key]))
        raise ValueError(f"cannot load the certificates in {files}: {error}") from error
    # Python 3.13 rejects certificates without some extensions, which `holdfast` and etcd accept.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    # They also trust an intermediate CA without its root, as Python does since 3.13.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    if skips_verification:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return Trust(context, revoked)
