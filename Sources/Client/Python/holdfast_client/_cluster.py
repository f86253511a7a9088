"""Calls that go on when a member fails: retries, the login and request IDs."""

import contextlib
import logging
import math
from collections.abc import Awaitable, Callable, Coroutine

from . import _wire
from ._calls import SILENCE_SECONDS, Call, Check
from ._connections import STATUS, Broken, Connections, Retries, Silent, State
from ._health import Member, Silence
from ._runtime import Runtime, Signal, cancellations
from ._settings import Configuration
from ._turns import Turns
from ._wire import JSON
from .errors import HoldfastError, InvalidRequest, Outcome, PermissionDenied, Unavailable, WrongCluster

log = logging.getLogger("holdfast_client")

# For so long a member that had to serve a call, because all had declined, is not asked to decline again.
_TOLERANCE_SECONDS = 2.0
_LOGINS_MAX = 10
_LOGIN, _OWN_PATHS = "/v3/auth/authenticate", "/holdfast/"


class Cluster(Connections):
    def __init__(self, configuration: Configuration, runtime: Runtime) -> None:
        super().__init__(configuration, runtime)
        #: Renews the leases, where the application can neither delay nor cancel that.
        self.renewer = self

    async def call(self, call: Call) -> JSON:
        """Repeats a call until it has a result, or its deadline."""
        state, sequence, takes_id = self.state, 0, call.is_write and call.takes_id
        turns = state.writes if takes_id else state.reads
        deadline = self.runtime.now() + self.configuration.timeout if call.deadline is None else call.deadline
        retries, logins = Retries(self, call.check), 0
        try:
            while self.runtime.now() < deadline:
                call.check()
                if call.login is None:
                    call.login = "" if call.path == _LOGIN else await self.login(deadline, call.check)
                if takes_id and not call.request_id:
                    turns.leave(sequence)
                    sequence, call.request_id = await self._number(state, deadline, call)
                elif not sequence and call.deadline is None:
                    sequence, _ = await self._turn(turns, deadline, call)
                try:
                    return await self._attempt(call, retries, deadline)
                except (Unavailable, WrongCluster) as error:
                    call.trouble = f"{retries.address}: {error.message}"
                    log.debug("retrying %s after %s", call.path, call.trouble)
                    # A call that waits for days meets an expired token after each restart of a member.
                    logins = 0
                    await retries.next(deadline, error)
                except PermissionDenied as error:
                    logins += 1
                    if not self.may_log_in_again(error, call.login) or logins > _LOGINS_MAX:
                        raise
                    await self._log_in_again(call, retries, deadline)
                except HoldfastError as error:
                    if error.code == "OPID_FORGOTTEN":
                        self._forget("client", call.request_id.split("/")[1])
                    if error.code != "OPID_FORGOTTEN" or call.may_be_applied:
                        raise
                    call.request_id = ""
            raise Unavailable(f"no member has served the request in time; the last attempt: {call.trouble}")
        except HoldfastError as error:
            error.outcome = Outcome.UNKNOWN if call.may_be_applied else Outcome.NOT_APPLIED
            error.is_of_request = True
            raise
        except cancellations():
            # A caller with a short timeout would otherwise never leave a member that hangs.
            if self.runtime.now() - retries.served_at > SILENCE_SECONDS:
                retries.leave()
            raise
        finally:
            turns.leave(sequence)

    def in_application(self, action: Callable[[], None]) -> Callable[[], Awaitable[bool]]:
        """Lets a task of `renewer` run the action in the caller's event loop. It returns False if that is closed."""

        async def run() -> bool:
            action()
            return True

        return run

    async def _log_in_again(self, call: Call, retries: Retries, deadline: float) -> None:
        try:
            call.login = await self.login(deadline, call.check)
        except PermissionDenied:
            # After a new password, the member that has seen the old login still renews and revokes its leases.
            if not call.path.endswith(("/lease/keepalive", "/lease/revoke")) or retries.round > 0:
                raise
            await retries.next(deadline)

    async def _attempt(self, call: Call, retries: Retries, deadline: float) -> JSON:
        await retries.choose(deadline)
        # At the only address a call stays until another member has responded there.
        has_others = len(self.directory.alongside(retries.address)) > 1
        patience = 2 ** min(retries.passes, 16) if has_others or call.deadline else math.inf
        silence = (call.silence + call.delay) * patience
        was_in_doubt, call.sent_at = call.may_be_applied, self.runtime.now()
        # Only the response may take any time. No probe can tell whether a member that accepts no connection is healthy.
        seconds = SILENCE_SECONDS * patience if silence == math.inf and has_others else silence
        seconds = min(seconds, deadline - call.sent_at)
        exchange = await self.connect(retries, call.login or "", seconds, call.check)
        response = exchange.response
        try:
            if call.is_fenced and not call.path.startswith(_OWN_PATHS):
                await self._require_member(exchange, min(deadline, self.runtime.now() + seconds), call.check)
            # Connecting may have taken long.
            call.check()
            call.may_be_applied = call.is_write
            headers = [*call.headers, *([f"Holdfast-Request-Id: {call.request_id}"] if call.request_id else [])]
            began = self.runtime.now()
            # A member that rejects a large request responds, and closes the connection without reading it.
            with contextlib.suppress(Broken):
                await self.send(exchange, call.path, headers, call.message, retries, deadline)
            if call.meanwhile:
                call.meanwhile()
            exchange.silence = self._silence_of(call, exchange.member, retries)
            while not response.is_complete and response.status != 413:
                until = min(deadline, self.runtime.now() + silence)
                if not await self.listen(exchange, until, call.check):
                    raise Silent
            # From anything but a member, such as a proxy, this status says nothing about the cluster.
            if exchange.link.checks_tokens and response.status == 404 and response.body.strip() == b"Not Found":
                call.may_be_applied = was_in_doubt
                raise _wire.too_old(f"has no method {call.path}")
            message = {} if response.status == 413 else response.message()
        except ValueError as error:
            raise Unavailable(str(error)) from None
        finally:
            self.release(exchange)
        if response.status == 413:
            call.may_be_applied = was_in_doubt
            raise InvalidRequest("the request is too large")
        if response.status != 200:
            failure = _wire.error(message, response.headers)
            # The header covers all attempts with this request ID.
            if response.header("holdfast-outcome") == "not-applied" and call.request_id:
                call.may_be_applied = False
            elif failure.outcome is Outcome.NOT_APPLIED:
                call.may_be_applied = was_in_doubt
            raise failure
        # A mirror serves these two under a history of its own.
        if call.path not in (_LOGIN, STATUS):
            self.history.take(message.get("result", message), exchange.followed)
        self._served(exchange.member, message.get("result", message))
        if call.silence < math.inf and not call.delay:
            self.state.health.measure(self.runtime.now() - began)
        if retries.round % 2:
            exchange.member.tolerated_until = self.runtime.now() + _TOLERANCE_SECONDS
        exchange.link.checks_tokens |= call.path.startswith(_OWN_PATHS)
        return message

    def _silence_of(self, call: Call, member: Member, retries: Retries) -> Silence:
        since = self.runtime.now() + call.delay
        if call.silence == math.inf:
            return Silence(member.address, since, member, is_wait=True)
        term = math.inf if call.is_write and not call.request_id else member.term
        return Silence(member.address, since, member, term, call.silence, patience=retries.patience)

    async def close(self) -> None:
        state = self.state
        try:
            if not state.writes.open and (client := state.known.pop("client", None)):
                closing = Call("/holdfast/v1/operations/close", {"client": client})
                closing.deadline = self.runtime.now() + SILENCE_SECONDS
                await self.call(closing)
        except HoldfastError as error:
            log.debug("the client ID will expire by itself: %s", error)
        finally:
            self._disconnect()

    # The login and the client ID

    async def _once(
        self, state: State, name: str, deadline: float, check: Check, ask: Callable[[], Awaitable[str]]
    ) -> str:
        """Of many callers one asks the cluster, and the others wait for it."""

        async def share(done: Signal) -> str:
            try:
                answer = state.known[name] = await ask()
                return answer
            finally:
                del state.asking[name]
                done.set()

        while (value := state.known.get(name)) is None:
            own = self.runtime.signal()
            if (running := state.asking.setdefault(name, own)) is own:
                return await self._outlive_caller(share(own))
            seconds = min(deadline - self.runtime.now(), SILENCE_SECONDS, check())
            if not await running.wait(seconds) and self.runtime.now() >= deadline:
                raise Unavailable(f"no member has responded to the request for the {name}")
        return value

    async def _outlive_caller(self, work: Coroutine[None, None, str]) -> str:
        """Only the callers of asyncio are cancelled by timeouts."""
        return await work

    def _forget(self, name: str, value: str | None) -> None:
        if self.state.known.get(name) == value:
            self.state.known.pop(name, None)

    async def login(self, deadline: float, check: Check) -> str:
        """The token of the user; empty without authentication."""

        async def ask() -> str:
            user = {"name": self.configuration.user, "password": self.configuration.password}
            # A check of a password may take long, and costs as much if it is abandoned.
            call = Call(_LOGIN, user, check=check, deadline=deadline, silence=math.inf)
            try:
                return str((await self.call(call)).get("token", ""))
            except HoldfastError as error:
                if error._class != "give-up/no-auth":
                    raise
                return ""

        return await self._once(self.state, "login", deadline, check, ask) if self.configuration.user else ""

    def shares_endpoint_with(self, other: "Cluster") -> bool:
        own, others = self.configuration.endpoints, other.configuration.endpoints
        return other is self or bool(set(map(str, own)) & set(map(str, others)))

    async def knows_tokens_of(self, other: "Cluster", cluster_id: str, check: Check) -> bool:
        """Whether the other client has this cluster. A restored one has a new ID, and must reject the old tokens."""
        if self.shares_endpoint_with(other):
            return True
        deadline = self.runtime.now() + self.configuration.timeout

        async def ask() -> str:
            return _wire.cluster_id(await self.call(Call(STATUS, {}, check=check)))

        # Once for each ID of the other, because an earlier response may be from before a restore.
        return cluster_id == await self._once(self.state, f"comparison with cluster {cluster_id}", deadline, check, ask)

    def may_log_in_again(self, error: HoldfastError, login: str | None) -> bool:
        if error._class != "retry/login":
            return False
        if not self.configuration.user:
            raise PermissionDenied("authentication is enabled: set HOLDFAST_USER and HOLDFAST_PASSWORD")
        self._forget("login", login)
        return True

    async def _number(self, state: State, deadline: float, call: Call) -> tuple[int, str]:
        async def ask() -> str:
            opening = Call("/holdfast/v1/operations/open", {}, check=call.check, deadline=deadline)
            return str((await self.call(opening))["client"])

        client = await self._once(state, "client", deadline, call.check, ask)
        sequence, oldest = await self._turn(state.writes, deadline, call)
        # The last part lets the cluster drop earlier results, and reject late attempts of ended writes.
        return sequence, f"c/{state.known.get('client', client)}/{sequence}/{oldest - 1}"

    async def _turn(self, turns: Turns, deadline: float, call: Call) -> tuple[int, int]:
        """A call with a deadline of its own, such as the revocation of a lease, does not wait behind others."""
        turn = self.runtime.signal()
        try:
            while not (numbers := turns.take(turn, is_urgent=call.deadline is not None)):
                if self.runtime.now() >= deadline:
                    raise Unavailable("the earlier calls of this client have not ended in time")
                await turn.wait(min(deadline - self.runtime.now(), SILENCE_SECONDS, call.check()))
            return numbers
        finally:
            turns.leave(turn=turn)
