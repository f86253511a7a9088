"""Unique names, such as user names: each has one owner."""

import math
from collections.abc import Sequence
from dataclasses import dataclass

from . import _wire
from ._scopes import Sessions
from ._wire import JSON, Bytes
from .errors import Conflict, NotFound

_UNIQUE = "/holdfast/v1/unique"


@dataclass(frozen=True)
class Claim:
    #: As the owner wrote it.
    name: str
    owner: str
    #: The revision at which the owner got it.
    token: int
    metadata: bytes


def _claim(message: JSON) -> Claim:
    name, owner = message.get("original", ""), message.get("owner", "")
    return Claim(name, owner, _wire.number(message, "token"), _wire.data(message, "metadata"))


class Names(Sessions):
    async def create_namespace(self, namespace: str, steps: Sequence[str] = ()) -> bool:
        """Creates it unless it exists, and returns whether it is new. `steps` say which names count as the same.

        holdfast.create_namespace("users", ["unicode", "lookalike"])
        """
        if not namespace:
            raise ValueError("the name of the namespace is empty")
        try:
            if (await self._read(f"{_UNIQUE}/namespaces", {"name": namespace})).get("namespaces"):
                return False
        except NotFound:
            pass
        # Without a version it can only create the namespace.
        definition = {"namespace": {"name": namespace, "steps": list(steps)}}
        try:
            await self._write(f"{_UNIQUE}/define", definition, takes_id=False)
        except Conflict as error:
            if error.code not in ("STALE_POLICY", "EXISTS"):
                raise
            return False
        return True

    async def claim(
        self, namespace: str, name: str, owner: str, *, ttl: float | None = None, metadata: Bytes = b""
    ) -> Claim:
        """Raises Conflict if another owner has the name. With `ttl` it expires unless it is confirmed in time.

        holdfast.claim("users", "Ann", owner="account-7")
        """
        if ttl is not None and not ttl > 0:
            raise ValueError("ttl must be above 0")
        terms = {"milliseconds": math.ceil((ttl or 0) * 1000), "metadata": _wire.encode(metadata)}
        return await self._change("CLAIM", namespace, name, owner, terms)

    async def confirm_claim(self, namespace: str, name: str, owner: str) -> Claim:
        """Makes a claim with a TTL permanent. Raises NotFound if it has expired."""
        return await self._change("CONFIRM", namespace, name, owner, {})

    async def rename_claim(self, namespace: str, name: str, new_name: str, owner: str) -> Claim:
        """Claims the new name and releases the old one, in one step."""
        return await self._change("RENAME", namespace, name, owner, {"new_value": new_name})

    async def release_claim(self, namespace: str, name: str, owner: str) -> None:
        await self._change("RELEASE", namespace, name, owner, {})

    async def find_claim(self, namespace: str, name: str) -> Claim | None:
        """The claim of this name in any spelling; None if no one has it."""
        found = (await self._read(f"{_UNIQUE}/find", {"namespace": namespace, "values": [name]}))["claims"][0]
        return _claim(found) if found.get("state") == "TAKEN" else None

    async def _change(self, action: str, namespace: str, name: str, owner: str, terms: JSON) -> Claim:
        change = {"action": action, "namespace": namespace, "value": name, "owner": owner, **terms}
        return _claim((await self._write(f"{_UNIQUE}/change", {"changes": [change]})).get("claims", [{}])[-1])
