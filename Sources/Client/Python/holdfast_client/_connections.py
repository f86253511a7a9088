"""Connections to the members: which one gets an attempt, and the wait for its response."""

import contextlib
import functools
import math
from collections.abc import Callable
from dataclasses import dataclass, field

from . import _revocations, _wire
from ._calls import SILENCE_SECONDS, Check, seconds_left, unchecked
from ._cursors import OwnHistory
from ._directory import Address, Directory
from ._health import Advice, Health, Member, Probe, Silence
from ._majority import Majority, Vote
from ._pool import Link, Pool
from ._runtime import Backoff, Connection, Runtime, Signal, Task
from ._settings import Configuration
from ._turns import Turns
from ._wire import JSON
from .errors import HoldfastError, Unavailable, WrongCluster

# A round has an attempt for each address, and at least so many: an address may be that of a load balancer.
_ROUND_ATTEMPTS_MIN = 3
# The cluster rejects a number that is more than 1,024 behind the newest. The rest is for writes that cannot wait.
_SEQUENCE_SPAN_MAX = 896
STATUS = "/v3/maintenance/status"
# The only call that needs neither a login nor a leader.
_IDENTIFY = "/holdfast/v1/migration/status"
_FAILOVER = "Holdfast-Failover: 1"


@dataclass
class State:
    """What belongs to one process and event loop."""

    #: Where calls begin.
    address: Address | None = None
    idle: Pool = field(default_factory=Pool)
    health: Health = field(default_factory=Health)
    probes: dict[Probe, Task] = field(default_factory=dict)
    #: The login and the client ID, and the requests for them that are under way.
    known: dict[str, str] = field(default_factory=dict)
    asking: dict[str, Signal] = field(default_factory=dict)
    #: The writes with request IDs, and all other calls.
    writes: Turns = field(default_factory=lambda: Turns(_SEQUENCE_SPAN_MAX))
    reads: Turns = field(default_factory=Turns)
    #: The requests for locks to which a member may respond late.
    waiting_takes: set[object] = field(default_factory=set)


class Broken(Unavailable):
    """The connection has ended."""


class Silent(Unavailable):
    """The member has not responded in time, or another one is better."""

    def __init__(self, better: Member | None = None) -> None:
        super().__init__("no response")
        self.better = better


class Exchange:
    """A request that was sent to one member, and its response."""

    def __init__(self, link: Link, login: str = "", is_reused: bool = False, silence: Silence | None = None) -> None:
        self.link, self.login, self.is_reused = link, login, is_reused
        self.response = _wire.Response()
        #: None if no other member could respond instead.
        self.silence = silence
        #: The cursor of the client that the request has carried.
        self.followed = ""

    @property
    def connection(self) -> Connection:
        return self.link.connection

    @property
    def member(self) -> Member:
        return self.link.member


class Retries:
    """Goes from address to address, and pauses after each pass over them, but not within the first round."""

    def __init__(self, cluster: "Connections", check: Check) -> None:
        self._cluster, self._directory, self._check = cluster, cluster.directory, check
        self._backoff, self._failures, self._moves = Backoff(cluster.runtime), 0, 0
        self.address = cluster.state.address or self._directory.any()
        #: The member of this attempt, and of the one before.
        self.member: Member | None = None
        self._failed: Member | None = None
        #: The addresses whose last response was that they belong to another cluster.
        self._strangers: set[Address] = set()

    @property
    def is_first(self) -> bool:
        return not self._failures

    @property
    def passes(self) -> int:
        return self._failures // len(self._directory.addresses)

    @property
    def round(self) -> int:
        return self._failures and self._failures // max(len(self._directory.addresses), _ROUND_ATTEMPTS_MIN)

    @property
    def patience(self) -> int:
        return 1 << min(self._moves, 4)

    @property
    def served_at(self) -> float:
        members = self._cluster.state.health.members_at(self.address)
        return max((member.served_at for member in members), default=-math.inf)

    def accepts(self, member: Member) -> bool:
        return member is not self._failed

    async def choose(self, deadline: float) -> None:
        """Makes `address` a current one."""
        state, directory = self._cluster.state, self._directory
        await directory.begin(self._cluster.runtime, deadline, self._check)
        if state.address is None or state.address not in directory.addresses:
            state.address = directory.any()
        if not self._failures or self.address not in directory.addresses:
            self.address = state.address

    def leave(self, better: Member | None = None) -> None:
        state, failed, now = self._cluster.state, self.address, self._cluster.runtime.now()
        # A follower fails its calls when it gives up on a frozen leader, whose turn may be next.
        choices = [better.address] if better else self._directory.after(failed)
        self.address = min(choices, key=lambda address: state.health.unanswered(address, now))
        self._failed, self.member = None if better is self.member else self.member, None
        self._failures, self._moves = self._failures + 1, self._moves + bool(better)
        if state.address == failed:
            state.address = self.address

    async def next(self, deadline: float, error: HoldfastError | None = None) -> None:
        """Raises WrongCluster if it is the result of a vote, or all addresses have rejected the client."""
        cluster, member = self._cluster, self.member
        self._strangers.discard(self.address)
        if isinstance(error, WrongCluster):
            if error._class != "give-up/cluster":
                raise error
            self._strangers.add(self.address)
            # Another cluster may have got the addresses that a name had.
            await self._directory.confirm(cluster.runtime, deadline, self._check)
            if self._strangers.issuperset(self._directory.alongside(self.address)):
                raise error
        better = error.better if isinstance(error, Silent) else None
        # Behind a load balancer the next calls would take the other connections to this member.
        if isinstance(error, Silent) and better is not member and cluster.state.health.members_at(self.address)[1:]:
            cluster.state.idle.close(lambda other: other is member)
        self.leave(better)
        if not better and self.round > 0 and self._failures % len(self._directory.addresses) == 0:
            await self._backoff.pause(min(deadline - cluster.runtime.now(), self._check()))


class Connections:
    """The part of `Cluster` that opens, reuses and probes connections."""

    def __init__(self, configuration: Configuration, runtime: Runtime) -> None:
        self.configuration, self.runtime = configuration, runtime
        self._local, self.history = runtime.local(), OwnHistory()
        self.directory, self.majority = Directory(configuration.endpoints, runtime), Majority(runtime.now)
        #: Raises if no request may go to these endpoints now.
        self.check_endpoints: Callable[[], None] = lambda: None

    @property
    def state(self) -> State:
        """Forks from C run no hooks, so each use compares the process."""
        identity = self.runtime.identity()
        try:
            state: State = self._local.states[identity]
            return state
        except (AttributeError, KeyError):
            states: dict[object, State] = vars(self._local).setdefault("states", {})
        for earlier in list(states):
            if earlier != identity:
                states.pop(earlier, None)
        # Threads that begin together must get one state, or their writes would have the same request IDs.
        return states.setdefault(identity, State())

    async def connect(self, retries: Retries, login: str, seconds: float, check: Check, spare: int = 0) -> Exchange:
        """`seconds` limits connecting, and then the vote on the cluster. `spare` idle connections stay idle."""
        self.check_endpoints()
        idle = link = self.state.idle.take(retries.address, retries.accepts, self.runtime.now(), spare)
        if not link:
            silence = Silence(retries.address, self.runtime.now(), patience=retries.patience)
            link = await self._open(retries.address, retries.accepts, seconds, check, silence)
        retries.member = link.member
        return Exchange(link, login, is_reused=bool(idle))

    async def _open(
        self, address: Address, accepts: Callable[[Member], bool], seconds: float, check: Check, silence: Silence | None
    ) -> Link:
        """A new connection, to a member that has named itself and passed the vote."""
        self.directory.refresh()
        self.state.idle.close(lambda member: member.address not in self.directory.addresses)
        link = await self._dial(address, min(seconds, check()), silence)
        until, has_cluster = self.runtime.now() + seconds, self.history.is_checked
        voters = [address, *(other for other in self.directory.alongside(address) if other != address)]
        try:
            vote = await self._identify(exchange := Exchange(link, silence=silence), until, check)
            # The call needs time too.
            until = min(until, self.runtime.now() + min(self.configuration.timeout, check()) / 2)

            async def ask(other: int, seconds: float) -> Vote:
                return await self._vote_of(voters[other], min(until, self.runtime.now() + seconds), check)

            # Two endpoints cannot outvote one.
            if len(voters) >= (3 if has_cluster else 2):
                await self.majority.admit(voters, 0, vote, ask, has_cluster)
            await self._keep_open(exchange, min(seconds, check()))
        except BaseException:
            link.connection.close()
            raise
        if not accepts(link.member):
            self.state.idle.make_room(link.member)
        return link

    async def _identify(self, exchange: Exchange, until: float, check: Check) -> Vote:
        await self._transmit(exchange, _IDENTIFY, [], {"serializable": True}, until)
        if status := await self._result(exchange, until, check):
            link, health = exchange.link, self.state.health
            link.member = health.member(link.member.address, _wire.cluster_id(status), _wire.member_id(status))
            link.member.term, link.checks_tokens = _wire.term(status), True
        else:
            exchange.link.member = self.state.health.member(exchange.member.address)
        return Vote.of(status)

    async def _result(self, exchange: Exchange, until: float, check: Check) -> JSON:
        """Empty for an error."""
        try:
            while not exchange.response.is_complete:
                if not await self.listen(exchange, until, check):
                    raise Silent
            return exchange.response.message() if exchange.response.status == 200 else {}
        except ValueError as error:
            raise Unavailable(str(error)) from None

    async def _keep_open(self, exchange: Exchange, seconds: float) -> None:
        if exchange.response.header("connection") == "close":
            exchange.connection.close()
            exchange.link.connection = (await self._dial(exchange.member.address, seconds)).connection

    async def _require_member(self, exchange: Exchange, until: float, check: Check) -> None:
        """The server at an address can change, as in a move back to etcd, so this is for each connection."""
        if exchange.link.checks_tokens:
            return
        await self._identify(asking := Exchange(exchange.link, is_reused=exchange.is_reused), until, check)
        if not asking.link.checks_tokens:
            raise Unavailable("it does not respond as a member of Holdfast, and could ignore the fencing token")
        await self._keep_open(asking, until - self.runtime.now())

    async def _vote_of(self, address: Address, until: float, check: Check) -> Vote:
        try:
            link = await self._dial(address, until - self.runtime.now())
            with contextlib.closing(link.connection):
                return await self._identify(Exchange(link), until, check)
        except Unavailable:
            return Vote()

    async def _dial(self, address: Address, seconds: float, silence: Silence | None = None) -> Link:
        def look() -> float:
            if (advice := self._look(silence)).better:
                raise Silent(advice.better)
            return max(advice.seconds, 0.001)

        endpoint = address.endpoint
        if not address.ip:
            raise Unavailable(f"cannot connect: {self.directory.problem(address)}")
        try:
            seconds = max(min(seconds, self.configuration.timeout), 0.001)
            trust = endpoint.tls.current() if endpoint.tls else None
            tls = trust.context if trust else None
            connection = await self.runtime.connect(address.ip, endpoint.port, tls, endpoint.host, seconds, look)
        except OSError as error:
            raise Unavailable(f"cannot connect: {str(error) or 'timed out'}") from None
        # Not in the handshake, because packages such as truststore and eventlet replace the classes that make it.
        if trust and trust.revoked and _revocations.is_revoked(connection.peer_certificate(), trust.revoked):
            connection.close()
            raise Unavailable("cannot connect: certificate verify failed: certificate revoked")
        return Link(connection, Member(address))

    async def send(
        self, exchange: Exchange, path: str, headers: list[str], message: JSON, retries: Retries, deadline: float
    ) -> None:
        exchange.followed = self.history.cursor
        headers = [*headers, f"History-Follow: {exchange.followed}"]
        # If every member declines, one of them has to serve nevertheless.
        if retries.round % 2 == 0 and self.runtime.now() >= exchange.member.tolerated_until:
            headers.append(_FAILOVER)
        await self._transmit(exchange, path, headers, message, deadline)

    async def _transmit(
        self, exchange: Exchange, path: str, headers: list[str], message: JSON, deadline: float
    ) -> None:
        address, login = exchange.member.address, [f"Authorization: {exchange.login}"] if exchange.login else []
        headers = [*headers, *login, "Grpc-Metadata-Hasleader: true"]
        request = _wire.request(str(address.endpoint), path, headers, message)
        try:
            share = self.configuration.timeout / min(len(self.directory.alongside(address)), 3)
            seconds = min(deadline - self.runtime.now(), share)
            await exchange.connection.send(request, max(seconds, 0.001))
        except OSError as error:
            if isinstance(error, TimeoutError):
                raise Unavailable("the member does not read the request") from None
            raise self._broken(exchange, error) from None

    async def listen(self, exchange: Exchange, until: float, check: Check) -> bool:
        """Waits for more of a response. Returns False if none has come in time, and raises if the request moves."""
        while True:
            advice = self._look(exchange.silence)
            # A response that has arrived counts also after a loss, and also if another member is better.
            seconds = min(until - self.runtime.now(), SILENCE_SECONDS, seconds_left(check), advice.seconds)
            try:
                received = await exchange.connection.receive(max(seconds, 0.001))
                if not received:
                    raise ConnectionError("the member has closed the connection")
                exchange.response.feed(received)
                if exchange.silence:
                    exchange.silence.since = self.runtime.now()
                return True
            except OSError as error:
                # With a number it is the system's error for a connection that is dead.
                if not isinstance(error, TimeoutError) or error.errno:
                    raise self._broken(exchange, error) from None
            check()
            if advice.better:
                raise Silent(advice.better)
            if self.runtime.now() >= until:
                return False

    def _broken(self, exchange: Exchange, error: OSError) -> Unavailable:
        if exchange.is_reused:
            self.state.idle.close(lambda member: member is exchange.member)
        is_plain = not (exchange.is_reused or exchange.response.status or exchange.member.address.endpoint.tls)
        return Broken(f"the connection has failed: {error}{'; if it uses TLS, use https://' if is_plain else ''}")

    def _look(self, silence: Silence | None) -> Advice:
        """Starts the probes that are due. They run beside the request, because their members may hang too."""
        if not silence:
            return Advice(math.inf)
        state = self.state
        advice = state.health.look(silence, self.directory.addresses, state.idle.has, self.runtime.now())
        for probe in advice.probes:
            for ended in [other for other in state.probes.copy() if other.until <= self.runtime.now()]:
                state.probes.pop(ended, None)
            # No thread or file descriptor may be left for it.
            with contextlib.suppress(RuntimeError, OSError):
                state.probes[probe] = self.runtime.spawn(functools.partial(self._probe, probe), "holdfast probe")
        return advice

    async def _probe(self, probe: Probe) -> None:
        state, now, until = self.state, self.runtime.now, probe.until
        try:
            idle = state.idle.take(probe.address, probe.accepts, now())
            link = idle or await self._open(probe.address, probe.accepts, until - now(), unchecked, None)
            exchange, probe.reached = Exchange(link, is_reused=bool(idle)), link.member
            path, message = (_IDENTIFY, {"serializable": True}) if link.checks_tokens else (STATUS, {})
            try:
                await self._transmit(exchange, path, [_FAILOVER], message, until)
                status = await self._result(exchange, until, unchecked)
            finally:
                self.release(exchange)
        except HoldfastError:
            return state.health.end(probe, has_response=False)
        state.health.end(probe, has_response=True)
        if exchange.response.status >= 500 or status.get("state") == "COPYING":
            link.member.decline(now())
        else:
            self._served(link.member, status)

    def release(self, exchange: Exchange) -> None:
        if exchange.response.is_complete and exchange.response.header("connection") != "close":
            self.state.idle.put(exchange.link, self.runtime.now())
        else:
            exchange.connection.close()

    def _served(self, member: Member, response: JSON) -> None:
        member.term, member.served_at = _wire.term(response) or member.term, self.runtime.now()

    def _disconnect(self) -> None:
        state = self.state
        for probe in state.probes.copy().values():
            probe.cancel()
        self.runtime.close()
        state.idle.close(lambda _: True)
