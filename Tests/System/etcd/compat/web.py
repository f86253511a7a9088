"""Calls as JSON over HTTP/1.1, and responses in a form that two servers can be compared by."""

import http.client
import json

# What names a member, a cluster or a term; that these are there is kept.
OWN = {"cluster_id", "member_id", "raft_term"}
SECONDS = 20
REVISIONS = {"revision", "create_revision", "mod_revision", "compact_revision"}


class Web:
    """One server under test. Revisions are reported as distances from `base`, the revision when it was first asked."""

    def __init__(self, address):
        self.address = address
        self.connection = http.client.HTTPConnection(address, timeout=SECONDS)
        self.base = 0
        status, body = self.call("/v3/kv/range", {"key": "AA=="})
        assert status == 200, (status, body)
        self.base = int(body["header"]["revision"])

    def raw(self, path, body, method="POST", headers=None, seconds=None):
        """`(status, fields, text)`. With `seconds` there need not be a response."""
        if seconds:
            self.connection.close()
            self.connection.timeout = seconds
        text = body if isinstance(body, str) else json.dumps(body)
        try:
            for attempt in (0, 1):
                try:
                    self.connection.request(method, path, text, headers or {})
                    response = self.connection.getresponse()
                    return response.status, response.headers, response.read().decode()
                except TimeoutError:
                    self.connection.close()
                    if not seconds:
                        raise
                    return "no answer", {}, ""
                except (http.client.HTTPException, ConnectionError):
                    # It may have been closed since the last request.
                    self.connection.close()
                    if attempt:
                        raise
        finally:
            self.connection.timeout = SECONDS

    def call(self, path, body, **options):
        """`(status, response)`, the response decoded and made comparable."""
        status, _, text = self.raw(path, body, **options)
        try:
            return status, self.normal(json.loads(text))
        except ValueError:
            return status, text

    def lines(self, path, body, count):
        """The first lines of a stream, which is then given up."""
        connection = http.client.HTTPConnection(self.address, timeout=10)
        try:
            connection.request("POST", path, body if isinstance(body, str) else json.dumps(body))
            response = connection.getresponse()
            lines = []
            while len(lines) < count:
                line = response.readline()
                if not line:
                    lines.append("end")
                    break
                lines.append(self.normal(json.loads(line)))
            return response.status, lines
        except TimeoutError:
            return "nothing more in ten seconds", None
        finally:
            connection.close()

    def normal(self, value, name=None):
        if isinstance(value, dict):
            return {key: "present" if key in OWN else self.normal(inner, key) for key, inner in value.items()}
        if isinstance(value, list):
            return [self.normal(inner) for inner in value]
        if name in REVISIONS and int(value) > 0:
            return int(value) - self.base
        return value

    def close(self):
        self.connection.close()
