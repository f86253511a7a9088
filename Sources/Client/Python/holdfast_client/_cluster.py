"""Calls that go on when a member fails: the choice of a member, retries, the login and request IDs."""

import contextlib
import logging
import math
import weakref
from collections.abc import Awaitable, Callable, Coroutine
from dataclasses import dataclass, field

from . import _wire
from ._calls import SILENCE_SECONDS, Call, Check, seconds_left
from ._cursors import OwnHistory
from ._majority import Majority, Vote
from ._runtime import Backoff, Cancelled, Connection, Runtime, Signal
from ._settings import Configuration
from ._turns import Turns
from ._wire import JSON
from .errors import HoldfastError, InvalidRequest, Outcome, PermissionDenied, Unavailable, WrongCluster

log = logging.getLogger("holdfast_client")

# How long a new connection waits for each other endpoint to name its cluster.
_VOTE_SECONDS = 0.5
_IDLE_CONNECTIONS_MAX = 32
_LOGINS_MAX = 10
# The cluster rejects a number that is more than 1,024 behind the newest. The rest is for writes that cannot wait.
_SEQUENCE_SPAN_MAX = 896
_LOGIN, _STATUS, _OWN_PATHS = "/v3/auth/authenticate", "/v3/maintenance/status", "/holdfast/"


@dataclass
class _State:
    """What belongs to one process and event loop."""

    member: int
    idle: dict[int, list[Connection]] = field(default_factory=dict)
    #: The connections on which a member of Holdfast has responded. Other servers, such as etcd, ignore tokens.
    checking_tokens: weakref.WeakSet[Connection] = field(default_factory=weakref.WeakSet)
    #: When each member last served a call.
    heard: dict[int, float] = field(default_factory=dict)
    #: The login and the client ID, and the requests for them that are under way.
    known: dict[str, str] = field(default_factory=dict)
    asking: dict[str, Signal] = field(default_factory=dict)
    #: The writes with request IDs, and all other calls.
    writes: Turns = field(default_factory=lambda: Turns(_SEQUENCE_SPAN_MAX))
    reads: Turns = field(default_factory=Turns)
    #: The requests for locks to which a member may respond late.
    waiting_takes: set[object] = field(default_factory=set)
    lacks_take_until: float = -math.inf


class _Broken(Unavailable):
    """The connection has ended."""


class Exchange:
    """A request that was sent to one member, and its response."""

    def __init__(self, member: int, connection: Connection, login: str, is_reused: bool) -> None:
        self.member, self.connection, self.login, self.is_reused = member, connection, login, is_reused
        self.response = _wire.Response()
        #: The cursor of the client that the request has carried.
        self.followed = ""


class Retries:
    """Goes from member to member, and pauses after each round."""

    def __init__(self, cluster: "Cluster", check: Check) -> None:
        self._cluster, self._backoff, self._failures = cluster, Backoff(cluster.runtime), 0
        self.member, self._check = cluster.state.member, check
        #: How many endpoints in a row have belonged to another cluster.
        self._strangers = 0

    @property
    def round(self) -> int:
        return self._failures // self._cluster.size

    def leave(self) -> None:
        cluster, failed = self._cluster, self.member
        self.member, self._failures = (failed + 1) % cluster.size, self._failures + 1
        if cluster.state.member == failed:
            cluster.state.member = self.member

    async def next(self, deadline: float, error: HoldfastError | None = None) -> None:
        """Raises WrongCluster if it is the result of a vote, or all endpoints have rejected the client."""
        cluster = self._cluster
        self._strangers = self._strangers + 1 if error and error._class == "give-up/cluster" else 0
        if isinstance(error, WrongCluster) and self._strangers % cluster.size == 0:
            raise error
        self.leave()
        if self._failures % cluster.size == 0:
            await self._backoff.pause(min(deadline - cluster.runtime.now(), self._check()))


class Cluster:
    def __init__(self, configuration: Configuration, runtime: Runtime) -> None:
        self.configuration, self.runtime, self.size = configuration, runtime, len(configuration.endpoints)
        self._local, self.history = runtime.local(), OwnHistory()
        self.majority = Majority(list(map(str, configuration.endpoints)), runtime.now)
        #: Renews the leases, where the application can neither delay nor cancel that.
        self.renewer = self

    @property
    def state(self) -> _State:
        """Forks from C run no hooks, so each use compares the process."""
        states: dict[object, _State] = vars(self._local).setdefault("states", {})
        identity = self.runtime.identity()
        if state := states.get(identity):
            return state
        for earlier in list(states):
            if earlier != identity:
                states.pop(earlier, None)
        # Threads that begin together must get one state, or their writes would have the same request IDs.
        return states.setdefault(identity, _State(int(self.runtime.random() * self.size)))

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
                    call.trouble = f"{self.configuration.endpoints[retries.member]}: {error.message}"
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
        except Cancelled:
            # A caller with a short timeout would otherwise never leave a member that hangs.
            if self.runtime.now() - state.heard.get(retries.member, -math.inf) > SILENCE_SECONDS:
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
        patience = 2 ** min(retries.round, 16) if self.size > 1 or call.deadline else math.inf
        silence = call.silence * patience
        was_in_doubt, call.sent_at = call.may_be_applied, self.runtime.now()
        # Only the response may take any time. No probe can tell whether a member that accepts no connection is healthy.
        seconds = SILENCE_SECONDS * patience if silence == math.inf and self.size > 1 else silence
        seconds = min(seconds, deadline - call.sent_at)
        exchange = await self.connect(retries.member, call.login or "", seconds, call.check)
        response = exchange.response
        try:
            if call.is_fenced and not call.path.startswith(_OWN_PATHS):
                await self._require_member(exchange, min(deadline, self.runtime.now() + seconds), call.check)
            # Connecting may have taken long.
            call.check()
            call.may_be_applied = call.is_write
            headers = [*call.headers, *([f"Holdfast-Request-Id: {call.request_id}"] if call.request_id else [])]
            # A member that rejects a large request responds, and closes the connection without reading it.
            with contextlib.suppress(_Broken):
                await self.send(exchange, call.path, headers, call.message, retries, deadline)
            while not response.is_complete and response.status != 413:
                until = min(deadline, self.runtime.now() + silence)
                if not await self.listen(exchange, until, call.check, probes=call.silence == math.inf):
                    raise Unavailable("no response")
            if call.is_new and response.status == 404 and response.body.strip() == b"Not Found":
                call.may_be_applied = was_in_doubt
                raise _wire.unknown_method(call.path)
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
            if response.headers.get("holdfast-outcome") == "not-applied" and call.request_id:
                call.may_be_applied = False
            elif failure.outcome is Outcome.NOT_APPLIED:
                call.may_be_applied = was_in_doubt
            raise failure
        # A mirror serves these two under a history of its own.
        if call.path not in (_LOGIN, _STATUS):
            self.history.take(message.get("result", message), exchange.followed)
        state = self.state
        state.heard[exchange.member] = self.runtime.now()
        if call.path.startswith(_OWN_PATHS):
            state.checking_tokens.add(exchange.connection)
        return message

    # Connections

    async def connect(self, member: int, login: str, seconds: float, check: Check) -> Exchange:
        """`seconds` limits connecting, and then the vote on the cluster."""
        # A member closes idle connections. A write on one of those would have an unknown outcome.
        with contextlib.suppress(IndexError):
            while not (connection := self.state.idle.get(member, []).pop()).is_quiet():
                connection.close()
            return Exchange(member, connection, login, is_reused=True)
        exchange = await self._dial(member, login, min(seconds, check()))
        has_cluster = self.history.is_checked
        # Two endpoints cannot outvote one.
        if self.size < (3 if has_cluster else 2):
            return exchange
        until = self.runtime.now() + seconds
        try:
            vote = await self._identify(exchange, until, check)
            # The call needs time too.
            until = min(until, self.runtime.now() + min(self.configuration.timeout, check()) / 2)
            await self.majority.admit(member, vote, lambda other: self._vote_of(other, until, check), has_cluster)
        except BaseException:
            exchange.connection.close()
            raise
        if exchange.response.headers.get("connection") != "close":
            return Exchange(member, exchange.connection, login, is_reused=False)
        exchange.connection.close()
        return await self._dial(member, login, min(seconds, check()))

    async def _identify(self, exchange: Exchange, until: float, check: Check) -> Vote:
        """By the only call that needs neither a login nor a leader."""
        await self._transmit(exchange, "/holdfast/v1/migration/status", [], {"serializable": True}, until)
        try:
            while not exchange.response.is_complete:
                if not await self.listen(exchange, until, check, probes=False):
                    raise Unavailable("no response")
            status = exchange.response.message() if exchange.response.status == 200 else {}
        except ValueError as error:
            raise Unavailable(str(error)) from None
        if status:
            self.state.checking_tokens.add(exchange.connection)
        return Vote.of(status)

    async def _require_member(self, exchange: Exchange, until: float, check: Check) -> None:
        """The server at an address can change, as in a move back to etcd, so this is for each connection."""
        if exchange.connection in self.state.checking_tokens:
            return
        asking = Exchange(exchange.member, exchange.connection, "", exchange.is_reused)
        await self._identify(asking, until, check)
        if exchange.connection not in self.state.checking_tokens:
            raise Unavailable("it does not respond as a member of Holdfast, and could ignore the fencing token")
        if asking.response.headers.get("connection") == "close":
            exchange.connection.close()
            exchange.connection = (await self._dial(exchange.member, "", until - self.runtime.now())).connection

    async def _vote_of(self, member: int, until: float, check: Check) -> Vote:
        until = min(until, self.runtime.now() + _VOTE_SECONDS)
        try:
            exchange = await self._dial(member, "", until - self.runtime.now())
            with contextlib.closing(exchange.connection):
                return await self._identify(exchange, until, check)
        except Unavailable:
            return Vote()

    async def _dial(self, member: int, login: str, seconds: float) -> Exchange:
        endpoint = self.configuration.endpoints[member]
        try:
            seconds = max(min(seconds, self.configuration.timeout), 0.001)
            tls = endpoint.tls.context() if endpoint.tls else None
            connection = await self.runtime.connect(endpoint.host, endpoint.port, tls, seconds)
        except OSError as error:
            raise Unavailable(f"cannot connect: {str(error) or 'timed out'}") from None
        return Exchange(member, connection, login, is_reused=False)

    async def send(
        self, exchange: Exchange, path: str, headers: list[str], message: JSON, retries: Retries | None, deadline: float
    ) -> None:
        """A probe of one member has no retries."""
        headers = list(headers)
        if retries:
            exchange.followed = self.history.cursor
            headers.append(f"History-Follow: {exchange.followed}")
        if exchange.login:
            headers.append(f"Authorization: {exchange.login}")
        # If every member declines, one of them has to serve nevertheless.
        if self.size > 1 and (retries is None or retries.round % 2 == 0):
            headers.append("Holdfast-Failover: 1")
        await self._transmit(exchange, path, headers, message, deadline)

    async def _transmit(
        self, exchange: Exchange, path: str, headers: list[str], message: JSON, deadline: float
    ) -> None:
        headers = [*headers, "Grpc-Metadata-Hasleader: true"]
        request = _wire.request(str(self.configuration.endpoints[exchange.member]), path, headers, message)
        try:
            seconds = min(deadline - self.runtime.now(), self.configuration.timeout / min(self.size, 3))
            await exchange.connection.send(request, max(seconds, 0.001))
        except OSError as error:
            if isinstance(error, TimeoutError):
                raise Unavailable("the member does not read the request") from None
            raise self._broken(exchange, error) from None

    async def listen(self, exchange: Exchange, until: float, check: Check, probes: bool) -> bool:
        """Waits for more of a response. Returns False if none has come in time."""
        while True:
            # A response that has arrived counts also after a loss.
            seconds = min(until - self.runtime.now(), SILENCE_SECONDS, seconds_left(check))
            try:
                received = await exchange.connection.receive(max(seconds, 0.001))
                if not received:
                    raise ConnectionError("the member has closed the connection")
                exchange.response.feed(received)
                return True
            except OSError as error:
                # With a number it is the system's error for a connection that is dead.
                if not isinstance(error, TimeoutError) or error.errno:
                    raise self._broken(exchange, error) from None
            check()
            if probes and self.size > 1:
                await self._probe(exchange, check)
            if self.runtime.now() >= until:
                return False

    def _broken(self, exchange: Exchange, error: OSError) -> Unavailable:
        if exchange.is_reused:
            for connection in self.state.idle.pop(exchange.member, []):
                connection.close()
        is_plain = not (
            exchange.is_reused or exchange.response.status or self.configuration.endpoints[exchange.member].tls
        )
        return _Broken(f"the connection has failed: {error}{'; if it uses TLS, use https://' if is_plain else ''}")

    async def _probe(self, waiting: Exchange, check: Check) -> None:
        """Raises Unavailable if the member is sick."""
        state, now = self.state, self.runtime.now()
        if now - state.heard.get(waiting.member, -math.inf) < SILENCE_SECONDS:
            return
        exchange = await self.connect(waiting.member, waiting.login, SILENCE_SECONDS, check)
        try:
            await self.send(exchange, _STATUS, [], {}, None, now + SILENCE_SECONDS)
            while not exchange.response.is_complete:
                if not await self.listen(exchange, self.runtime.now() + SILENCE_SECONDS, check, probes=False):
                    raise Unavailable("no response")
        finally:
            self.release(exchange)
        if exchange.response.status >= 500:
            raise Unavailable("the member is sick")
        state.heard[waiting.member] = self.runtime.now()

    def release(self, exchange: Exchange) -> None:
        idle, response = self.state.idle.setdefault(exchange.member, []), exchange.response
        if response.is_complete and response.headers.get("connection") != "close" and len(idle) < _IDLE_CONNECTIONS_MAX:
            idle.append(exchange.connection)
        else:
            exchange.connection.close()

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
            self.runtime.close()
            for member in range(self.size):
                for connection in state.idle.pop(member, []):
                    connection.close()

    # The login and the client ID

    async def _once(
        self, state: _State, name: str, deadline: float, check: Check, ask: Callable[[], Awaitable[str]]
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
            return _wire.cluster_id(await self.call(Call(_STATUS, {}, check=check)))

        # Once for each ID of the other, because an earlier response may be from before a restore.
        return cluster_id == await self._once(self.state, f"comparison with cluster {cluster_id}", deadline, check, ask)

    def may_log_in_again(self, error: HoldfastError, login: str | None) -> bool:
        if error._class != "retry/login":
            return False
        if not self.configuration.user:
            raise PermissionDenied("authentication is enabled: set HOLDFAST_USER and HOLDFAST_PASSWORD")
        self._forget("login", login)
        return True

    async def _number(self, state: _State, deadline: float, call: Call) -> tuple[int, str]:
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
