"""What the scripts here share: calls with generated messages, and a transcript of requests and responses."""

import grpc
from etcd3 import etcdrpc
from google.protobuf.text_format import MessageToString

from harness.calls import OPTIONS
from harness.checks import DEADLINE_SECONDS
from holdfast.v1 import holdfast_pb2 as api

ETCD_ANSWERS = {"/etcdserverpb.KV/Put": etcdrpc.PutResponse, "/etcdserverpb.KV/Range": etcdrpc.RangeResponse,
                "/etcdserverpb.KV/Txn": etcdrpc.TxnResponse, "/etcdserverpb.KV/DeleteRange": etcdrpc.DeleteRangeResponse,
                "/etcdserverpb.Lease/LeaseGrant": etcdrpc.LeaseGrantResponse,
                "/etcdserverpb.Lease/LeaseRevoke": etcdrpc.LeaseRevokeResponse,
                "/v3lockpb.Lock/Lock": None}


class Answer:
    """What came back: a message, or a rejection with its stable name, and what the trailers say."""

    def __init__(self, message=None, error=None, trailers=()):
        self.message, self.trailers = message, dict(trailers or ())
        self.status = error.code().name if error else "OK"
        self.text = error.details() if error else ""
        # `holdfast: CODE: what it is about`
        parts = self.text.split(": ")
        self.code = parts[1] if len(parts) > 2 and parts[1].isupper() else ""
        self.outcome = self.trailers.get("holdfast-outcome")
        self.replay = self.trailers.get("holdfast-replay")

    def __getattr__(self, name):
        return getattr(self.message, name)

    @property
    def ok(self):
        return self.status == "OK"


class Caller:
    """Calls the members of a cluster by their numbers."""

    def __init__(self, cluster):
        self.cluster, self.channels = cluster, {}

    def __getitem__(self, number):
        return self.cluster[number]

    def call(self, number, path, request, answer=None, timeout=DEADLINE_SECONDS, quiet=False, **metadata):
        """Asks member `number`. Metadata `holdfast_request_id="…"` goes as `holdfast-request-id`; a list gives several fields."""
        kind = answer or ETCD_ANSWERS.get(path) or generated(path)
        channel = self.channels.setdefault(number, grpc.insecure_channel(self[number].endpoint, options=OPTIONS))
        fields = [(name.replace("_", "-"), one) for name, value in metadata.items()
                  for one in (value if isinstance(value, list) else [value])]
        made = channel.unary_unary(path, request_serializer=lambda value: value.SerializeToString(),
                                   response_deserializer=kind.FromString)
        try:
            message, call = made.with_call(request, timeout=timeout, metadata=fields, wait_for_ready=True)
            got = Answer(message, trailers=call.trailing_metadata())
        except grpc.RpcError as error:
            got = Answer(error=error, trailers=error.trailing_metadata())
        if not quiet:
            tell(number, path, request, fields, got)
        return got


def generated(path):
    """The response of a method of ours, from the file's own descriptor."""
    service, method = path.strip("/").split("/")
    described = api.DESCRIPTOR.services_by_name[service.rsplit(".", 1)[1]].methods_by_name[method]
    return getattr(api, described.output_type.name)


def tell(number, path, request, fields, got):
    def line(message):
        text = MessageToString(message, as_one_line=True)
        return text if len(text) <= 200 else text[:200] + "…"
    told = "".join(f" [{name}: {value}]" for name, value in fields)
    answer = line(got.message) if got.ok else f"{got.status} {got.text} ({got.outcome})"
    again = f" (replay: {got.replay})" if got.replay else ""
    print(f"m{number} {path.split('.', 1)[1]} {line(request)}{told}\n   -> {answer}{again}", flush=True)
