"""Unique names, such as user names: each has one owner."""

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from . import _wire
from ._cursors import Cursor
from ._keys import Delete, Keys, Put, new_item_headers
from ._wire import JSON, Bytes
from .errors import Conflict, NotFound, Taken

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


def _terms(ttl: float | None, metadata: Bytes) -> JSON:
    if ttl is not None and not ttl > 0:
        raise ValueError("ttl must be above 0")
    return {"milliseconds": math.ceil((ttl or 0) * 1000), "metadata": _wire.encode(metadata)}


class Names(Keys):
    async def create_namespace(self, namespace: str, steps: Sequence[str] = ()) -> bool:
        """Creates it unless it exists, and returns whether it is new. `steps` say which names count as the same.

        holdfast.create_namespace("users", ["unicode", "lookalike"])

        Raises Conflict if it exists and lacks one of the steps.
        """
        if not namespace:
            raise ValueError("the name of the namespace is empty")
        if await self._has_namespace(namespace, steps):
            return False
        # Without a version it can only create the namespace.
        definition = {"namespace": {"name": namespace, "steps": list(steps)}}
        try:
            await self._write(f"{_UNIQUE}/define", definition, takes_id=False)
        except Conflict as error:
            if error.code not in ("STALE_POLICY", "EXISTS"):
                raise
            await self._has_namespace(namespace, steps)
            return False
        return True

    async def _has_namespace(self, namespace: str, steps: Sequence[str]) -> bool:
        """Raises Conflict if it lacks one of the steps."""
        try:
            found = (await self._read(f"{_UNIQUE}/namespaces", {"name": namespace})).get("namespaces")
        except NotFound:
            return False
        if found and (missing := [step for step in steps if step not in found[0].get("steps", [])]):
            raise Conflict(
                f"namespace {namespace} exists without the steps {','.join(missing)}, so names that they make equal "
                "can have different owners: add them with `holdfast unique configure --steps`", code="EXISTS"
            )
        return bool(found)

    async def claim(
        self, namespace: str, name: str, owner: str, *, ttl: float | None = None, metadata: Bytes = b"",
        request_id: str | None = None,
    ) -> Claim:
        """Raises Conflict if another owner has the name. With `ttl` it expires unless it is confirmed in time.

        holdfast.claim("users", "Ann", owner="account-7")
        """
        return await self._change("CLAIM", namespace, name, owner, _terms(ttl, metadata), request_id)

    async def claim_all(
        self, names: Iterable[tuple[str, str]], owner: str, *, writes: Iterable[Put | Delete] = (),
        ttl: float | None = None, metadata: Bytes = b"", request_id: str | None = None,
    ) -> list[Claim]:
        """Claims up to 32 names, each with its namespace first, and makes the writes: all of it, or nothing.

        holdfast.claim_all([("users", "Ann"), ("emails", "ann@example.com")], "7", writes=[Put("accounts/7", "Ann")])

        Raises Taken, which lists the names that other owners have.
        """
        names, writes = list(names), list(writes)
        terms = {"action": "CLAIM", "owner": owner, **_terms(ttl, metadata)}
        request = {
            "changes": [{"namespace": namespace, "value": name, **terms} for namespace, name in names],
            "transaction": _wire.transaction(write._encoded() for write in writes),
        }
        try:
            headers = new_item_headers(writes)
            response = await self._write(f"{_UNIQUE}/change", request, headers=headers, request_id=request_id)
        except Conflict as error:
            if error.code != "TAKEN":
                raise
            taken = Taken(error.message, error.outcome, error.code)
            taken.names = tuple(names[part - 1] for part in error._taken_parts)
            raise taken from None
        return [_claim(claim) for claim in response["claims"]]

    async def confirm_claim(self, namespace: str, name: str, owner: str, *, request_id: str | None = None) -> Claim:
        """Makes a claim with a TTL permanent. Raises NotFound if it has expired."""
        return await self._change("CONFIRM", namespace, name, owner, {}, request_id)

    async def rename_claim(
        self, namespace: str, name: str, new_name: str, owner: str, *, request_id: str | None = None
    ) -> Claim:
        """Claims the new name and releases the old one, in one step."""
        return await self._change("RENAME", namespace, name, owner, {"new_value": new_name}, request_id)

    async def transfer_claim(
        self, namespace: str, name: str, owner: str, new_owner: str, *, request_id: str | None = None
    ) -> Claim:
        """Gives the name to another owner. It is never free in between."""
        return await self._change("TRANSFER", namespace, name, owner, {"new_owner": new_owner}, request_id)

    async def release_claim(self, namespace: str, name: str, owner: str, *, request_id: str | None = None) -> None:
        await self._change("RELEASE", namespace, name, owner, {}, request_id)

    async def find_claim(self, namespace: str, name: str) -> Claim | None:
        """The claim of this name in any spelling; None if no one has it."""
        found = (await self._read(f"{_UNIQUE}/find", {"namespace": namespace, "values": [name]}))["claims"][0]
        return _claim(found) if found.get("state") == "TAKEN" else None

    async def list_claims(self, namespace: str, *, prefix: str = "") -> list[Claim]:
        """The claims at one revision. `prefix` is the beginning of a name as the namespace compares it."""
        request: JSON = {"namespace": namespace, "prefix": prefix}
        claims, cursor = list[Claim](), Cursor()
        while True:
            page, cursor = await self._read_after(cursor, f"{_UNIQUE}/list", request)
            claims += map(_claim, page.get("claims", []))
            if not page.get("next"):
                return claims
            request = {"revision": _wire.revision(page), **request, "after": page["next"]}

    async def _change(
        self, action: str, namespace: str, name: str, owner: str, terms: JSON, request_id: str | None
    ) -> Claim:
        change = {"action": action, "namespace": namespace, "value": name, "owner": owner, **terms}
        response = await self._write(f"{_UNIQUE}/change", {"changes": [change]}, request_id=request_id)
        return _claim(response.get("claims", [{}])[-1])
