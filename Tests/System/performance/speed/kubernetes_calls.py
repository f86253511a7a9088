"""Does to a real API server what a kubelet and the scheduler do, and prints the calls that each step causes in the store."""

import json
import time

from harness import Failure, free_port
from harness.kubernetes import APIServer

NOW = "2026-01-01T00:00:00Z"
NODE_STATUS = {
    "capacity": {"cpu": "8", "memory": "32Gi", "pods": "110", "ephemeral-storage": "100Gi"},
    "addresses": [{"type": "InternalIP", "address": "10.0.0.2"}, {"type": "Hostname", "address": "node"}],
    "conditions": [{"type": kind, "status": "False", "reason": f"KubeletHasNo{kind}", "message": f"kubelet has no {kind}",
                    "lastHeartbeatTime": NOW, "lastTransitionTime": NOW} for kind in ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"]],
    "images": [{"names": [f"registry.example/image-{number}@sha256:{'0' * 64}", f"registry.example/image-{number}:v1"], "sizeBytes": 1 << 27}
               for number in range(10)],
}
POD = {
    "metadata": {"name": "pod", "labels": {"app": "web"}},
    "spec": {"containers": [{"name": "web", "image": "registry.example/image-0:v1", "ports": [{"containerPort": 80}],
                             "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}}]},
}


def pod_status(phase):
    state = {"running": {"startedAt": NOW}} if phase == "Running" else {"waiting": {"reason": "ContainerCreating"}}
    return {"status": {
        "phase": phase, "hostIP": "10.0.0.2", "podIP": "10.1.0.2", "startTime": NOW,
        "conditions": [{"type": kind, "status": "True", "lastTransitionTime": NOW} for kind in ["Initialized", "Ready", "ContainersReady", "PodScheduled"]],
        "containerStatuses": [{"name": "web", "image": "registry.example/image-0:v1", "imageID": "0" * 64, "containerID": "containerd://" + "0" * 64,
                               "ready": True, "restartCount": 0, "state": state}]}}


def record(lab, load):
    member, proxy = lab.member(name="store").start(), f"127.0.0.1:{free_port()}"
    recorder = lab.start("calls", load, "record", "--listen", proxy, "--address", member.endpoint)
    server = APIServer(lab, [f"http://{proxy}"]).start("--disable-admission-plugins=ServiceAccount")

    with open(recorder.log, encoding="utf-8") as calls:
        def step(what, *request):
            status, response = server.call(*request)
            if not 200 <= status < 300:
                raise Failure(f"{what}: status {status}: {response}")
            time.sleep(0.2)
            print(f"{what}\n" + "".join(f"    {line}" for line in calls.readlines()), end="")
            return json.loads(response)

        time.sleep(3)
        start = calls.readlines()
        watches = [line for line in start if line.startswith("Watch(Create")]
        print(f"start: {len(start)} calls, {len(watches)} watches; those for pods:\n" + "".join(f"    {line}" for line in start if "/pods/" in line), end="")
        leases, pods, events = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases", "/api/v1/namespaces/default/pods", "/api/v1/namespaces/default/events"
        node = step("a node registers", "POST", "/api/v1/nodes", {"metadata": {"name": "node"}, "status": NODE_STATUS})
        owner = {"apiVersion": "v1", "kind": "Node", "name": "node", "uid": node["metadata"]["uid"]}
        lease = step("it creates its lease", "POST", leases, {"metadata": {"name": "node", "ownerReferences": [owner]},
                                                              "spec": {"holderIdentity": "node", "leaseDurationSeconds": 40}})
        lease["spec"]["renewTime"] = "2026-01-01T00:00:10.000000Z"
        step("it renews its lease", "PUT", f"{leases}/node", lease)
        step("it reports its status", "PATCH", "/api/v1/nodes/node/status", {"status": {"allocatable": {"cpu": "7"}}})
        step("a pod is created", "POST", pods, POD)
        step("it is scheduled", "POST", f"{pods}/pod/binding", {"metadata": {"name": "pod"}, "target": {"name": "node"}})
        step("its kubelet reads it", "GET", f"{pods}/pod")
        for phase in ["Pending", "Running"]:
            step(f"it is {phase.lower()}", "PATCH", f"{pods}/pod/status", pod_status(phase))
        for reason in ["Scheduled", "Started"]:
            step(f"event {reason}", "POST", events, {
                "metadata": {"name": f"pod.{reason.lower()}"}, "reason": reason, "message": f"{reason} container web", "type": "Normal",
                "source": {"component": "kubelet", "host": "node"}, "involvedObject": {"kind": "Pod", "namespace": "default", "name": "pod"}})
        step("pods are listed in pages", "GET", "/api/v1/pods?limit=500")
        page = step("events are listed in pages", "GET", "/api/v1/events?limit=1")
        step("their next page", "GET", f"/api/v1/events?limit=1&continue={page['metadata']['continue']}")
        step("the pod is deleted", "DELETE", f"{pods}/pod")
        step("its kubelet confirms that", "DELETE", f"{pods}/pod?gracePeriodSeconds=0")
