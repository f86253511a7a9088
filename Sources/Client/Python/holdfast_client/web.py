"""Middleware that runs each request of a web server as if it were inside `independent()`."""

from collections.abc import Awaitable, Callable, Iterable, Iterator
from typing import Any, TypeVar

from ._blocks import SCOPE, Block, independent

_Result = TypeVar("_Result")


class WSGIMiddleware:
    """For gunicorn with Flask or Django, and all other WSGI servers and applications.

    application = WSGIMiddleware(application)
    """

    def __init__(self, app: Callable[[Any, Any], Iterable[bytes]]) -> None:
        self.app = app

    def __call__(self, environ: dict[str, Any], start_response: Callable[..., object]) -> Iterable[bytes]:
        request = _Request()
        body = request.run(lambda: self.app(environ, start_response))
        # The server takes the length from a list, and sends its own file wrapper without reading it.
        if type(body) in (list, tuple, environ.get("wsgi.file_wrapper")):
            return body
        return _Body(request, body)


class _Request:
    """Keeps the blocks of a request between its steps, because a body that is a generator can hold a lock."""

    def __init__(self) -> None:
        self._blocks: tuple[Block, ...] = (Block(None),)

    def run(self, step: Callable[[], _Result]) -> _Result:
        before = SCOPE.set(self._blocks)
        try:
            return step()
        finally:
            self._blocks = SCOPE.get()
            SCOPE.reset(before)


class _Body:
    def __init__(self, request: _Request, body: Iterable[bytes]) -> None:
        self._request = request
        self._body = body

    def __iter__(self) -> Iterator[bytes]:
        parts = self._request.run(lambda: iter(self._body))
        while (part := self._request.run(lambda: next(parts, None))) is not None:
            yield part

    def close(self) -> None:
        if close := getattr(self._body, "close", None):
            self._request.run(close)


class ASGIMiddleware:
    """For uvicorn with FastAPI or Starlette, and all other ASGI servers and applications. It covers the lifespan too.

    app.add_middleware(ASGIMiddleware)
    """

    def __init__(self, app: Callable[[Any, Any, Any], Awaitable[None]]) -> None:
        self.app = app

    async def __call__(self, scope: Any, receive: Any, send: Any) -> None:
        with independent():
            await self.app(scope, receive, send)
