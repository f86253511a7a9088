"""What the clients for threads and for asyncio share."""

from ._feeds import Feeds
from ._following import Following
from ._groups import Groups
from ._names import Names
from ._queues import Queues


class Core(Groups, Queues, Names, Feeds, Following):
    """All operations, on any runtime."""

    async def close(self) -> None:
        """Closes idle connections, and frees the client's request IDs in the cluster."""
        await self._cluster.close()
