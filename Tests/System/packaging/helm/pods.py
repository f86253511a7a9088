"""Runs the pods of a rendered chart without Kubernetes: the parts of the kubelet, DNS and the controllers that the chart relies on.

A pod is a network namespace with a new address. A container is a process with its own mount and PID namespaces, in a read-only root directory
that has only holdfast, busybox and their libraries. Start this only in the namespaces that `run` makes.
"""

import base64
import http.client
import itertools
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import threading
from pathlib import Path

from harness import wait_until

TIMEOUT = 180
# In a user namespace with one user, containers cannot run as another one.
HAS_USERS = Path("/proc/self/uid_map").read_text().split()[2] != "1"


def run(*command, **options):
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE, timeout=TIMEOUT, **options).stdout


def selects(selector, labels):
    return selector.items() <= labels.items()


class Manifest:
    """The objects of one revision of a release."""

    def __init__(self, path):
        self.objects = json.loads(path.read_text())["items"]

    def all(self, kind):
        return [item for item in self.objects if item["kind"] == kind]

    def one(self, kind):
        (item,) = self.all(kind)
        return item

    def config_maps(self):
        """Those that are no hooks."""
        return [item for item in self.all("ConfigMap") if self.events(item) == [None]]

    def hooks(self, event):
        """In the order in which Helm creates them."""
        found = [item for item in self.objects if event in self.events(item)]
        return sorted(found, key=lambda item: int(item["metadata"]["annotations"].get("helm.sh/hook-weight", 0)))

    @staticmethod
    def events(item):
        hook = item["metadata"].get("annotations", {}).get("helm.sh/hook")
        return hook.split(",") if hook else [None]


class Node:
    """The image, the network, the names and the volumes that all pods share."""

    def __init__(self, binary, scratch):
        self.scratch = scratch
        self.image = scratch / "image"
        self.numbers = itertools.count(2)
        self.names = {}
        self.hosts = scratch / "hosts"
        self.hosts.touch()
        self.publish()
        run("mount", "--bind", self.hosts, "/etc/hosts")
        run("ip", "-batch", "-", input="link add pods type bridge\naddress add 10.244.0.1/24 dev pods\nlink set pods address 02:00:00:00:00:01 up\n")
        self.build_image(binary)

    def build_image(self, binary):
        for directory in ("bin", "dev", "etc", "proc", "usr/local/bin"):
            (self.image / directory).mkdir(parents=True)
        busybox = shutil.which("busybox")
        shutil.copy(binary, self.image / "usr/local/bin/holdfast")
        shutil.copy(busybox, self.image / "bin/busybox")
        for applet in set(run(busybox, "--list").split()) - {"busybox"}:
            (self.image / "bin" / applet).symlink_to("busybox")
        # holdfast loads the libraries of OpenSSL at run time. ldd fails for a static program.
        listed = subprocess.run(["ldd", binary, busybox, shutil.which("openssl")], text=True, capture_output=True, timeout=TIMEOUT).stdout
        libraries = {os.path.normpath(path) for path in re.findall(r"(/\S+) \(0x", listed)}
        for library in libraries:
            copy = self.image / library[1:]
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(library, copy)
        self.environment = {"PATH": "/usr/local/bin:/bin", "LD_LIBRARY_PATH": ":".join(sorted({os.path.dirname(path) for path in libraries}))}
        for file in ("etc/hosts", "dev/null", "dev/urandom"):
            (self.image / file).touch()
        (self.image / "etc/nsswitch.conf").write_text("hosts: files\n")

    def publish(self):
        # One write of a fixed size, so that a reader never finds an empty file. A new file would not be the mounted one.
        lines = ["127.0.0.1 localhost"] + [f"{address} {name}" for name, address in self.names.items()]
        with open(self.hosts, "r+b", buffering=0) as file:
            file.write("\n".join(lines).ljust(4000, "\n").encode())

    def store(self, config_maps):
        for item in config_maps:
            directory = self.scratch / "config-maps" / item["metadata"]["name"]
            directory.mkdir(parents=True, exist_ok=True)
            for key, text in item["data"].items():
                (directory / ".new").write_text(text)
                (directory / ".new").rename(directory / key)

    def claim(self, name):
        directory = self.scratch / "claims" / name
        directory.mkdir(parents=True, exist_ok=True)
        return directory


class Pod:
    def __init__(self, node, name, spec, host=None):
        self.node, self.name, self.spec, self.host = node, name, spec, host
        number = next(node.numbers)
        self.link = f"pod{number}"
        self.address = f"10.244.0.{number}"
        self.directory = node.scratch / self.link
        self.process = None
        self.lock = threading.Lock()
        self.deleted = threading.Event()
        self.restarts = 0
        self.exit_code = None
        run("ip", "-batch", "-", input=f"netns add {self.link}\nlink add {self.link} type veth peer name eth0 netns {self.link}\n"
            f"link set {self.link} master pods up\n")
        self.enter = ["nsenter", f"--net=/run/netns/{self.link}"]
        run(*self.enter, "ip", "-batch", "-", input=f"link set lo up\naddress add {self.address}/24 dev eth0\nlink set eth0 up\n")
        if host:
            node.names[host] = self.address
            node.publish()
        self.volumes = {volume["name"]: self.volume(volume) for volume in spec["volumes"]}
        self.commands = {container["name"]: self.command(container) for container in self.containers()}
        for name in self.commands:
            self.log_path(name).write_text("")
        self.thread = threading.Thread(target=self.supervise, daemon=True)
        self.thread.start()

    def containers(self):
        return self.spec.get("initContainers", []) + self.spec["containers"]

    def volume(self, volume):
        if "configMap" in volume:
            directory = self.node.scratch / "config-maps" / volume["configMap"]["name"]
            if volume["configMap"].get("optional"):
                directory.mkdir(exist_ok=True)
            return directory
        directory = self.directory / volume["name"]
        if "secret" in volume:
            shutil.copytree(self.node.scratch / "secrets" / volume["secret"]["secretName"], directory)
            for file in directory.iterdir():
                self.apply_group(file, volume["secret"]["defaultMode"])
            return directory
        if "emptyDir" in volume:
            directory.mkdir(parents=True)
        else:
            directory = self.node.claim(volume["persistentVolumeClaim"]["claimName"])
        self.apply_group(directory, 0o2775)
        return directory

    def apply_group(self, path, mode):
        if HAS_USERS:
            os.chown(path, -1, self.spec["securityContext"]["fsGroup"])
        path.chmod(mode)

    def environment(self, container):
        assert not self.spec["enableServiceLinks"], "variables for services are not implemented"
        variables = dict(self.node.environment)
        for variable in container.get("env", []):
            source = variable.get("valueFrom", {})
            if "fieldRef" in source:
                value = {"metadata.name": self.name, "status.podIP": self.address}[source["fieldRef"]["fieldPath"]]
            elif source:
                ((kind, reference),) = source.items()
                folder = {"secretKeyRef": "secrets", "configMapKeyRef": "config-maps"}[kind]
                value = (self.node.scratch / folder / reference["name"] / reference["key"]).read_text()
            else:
                value = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], variable.get("value", ""))
            variables[variable["name"]] = value
        return [f"{name}={value}" for name, value in variables.items()]

    def command(self, container, arguments=None):
        root = self.node.image
        steps = [["mount", "--bind", "-o", "ro", root, root], ["mount", "-t", "proc", "proc", root / "proc"]]
        steps += [["mount", "--bind", file, f"{root}{file}"] for file in ("/etc/hosts", "/dev/null", "/dev/urandom")]
        for mount in container["volumeMounts"]:
            target = root / mount["mountPath"][1:]
            target.mkdir(parents=True, exist_ok=True)
            steps.append(["mount", "--bind", "-o", "ro" if mount.get("readOnly") else "rw", self.volumes[mount["name"]], target])
        user = ["--userspec={runAsUser}:{runAsGroup}".format(**self.spec["securityContext"]), "--groups={fsGroup}".format(**self.spec["securityContext"])]
        steps.append(["exec", "chroot", *(user if HAS_USERS else []), root, "/bin/env", "-i", *self.environment(container), *(arguments or container["command"])])
        script = " && ".join(shlex.join(map(str, step)) for step in steps)
        return [*self.enter, "unshare", "--mount", "--pid", "--fork", "sh", "-c", script]

    def supervise(self):
        for container in self.containers():
            is_init = container not in self.spec["containers"]
            while True:
                with self.lock, open(self.log_path(container["name"]), "a") as log:
                    if self.deleted.is_set():
                        return
                    self.process = subprocess.Popen(self.commands[container["name"]], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
                code = self.process.wait()
                if is_init and code == 0:
                    break
                if self.spec["restartPolicy"] == "Never":
                    self.exit_code = code
                    return
                self.restarts += 1
                self.deleted.wait(1)

    def execute(self, *arguments):
        """As `kubectl exec`, but beside the container."""
        return subprocess.run(self.command(self.spec["containers"][0], arguments), capture_output=True, text=True, timeout=TIMEOUT)

    def log_path(self, container):
        return self.node.scratch / f"{self.name}.{container}.log"

    def log(self, container):
        return self.log_path(container).read_text(errors="replace")

    def passes(self, probe):
        container = self.spec["containers"][0]
        request = container[probe]["httpGet"]
        (port,) = [port["containerPort"] for port in container["ports"] if port["name"] == request["port"]]
        connection = http.client.HTTPConnection(self.address, port, timeout=container[probe]["timeoutSeconds"])
        try:
            connection.request("GET", request["path"])
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def send(self, number):
        with self.lock:
            self.deleted.set()
            if self.process and self.process.returncode is None:
                try:
                    os.killpg(self.process.pid, number)
                except ProcessLookupError:
                    pass

    def delete(self):
        # A container that is just starting has no handler yet, and misses the signal.
        wait_until(f"{self.name} ends after SIGTERM", lambda: self.send(signal.SIGTERM) or self.thread.join(5) or not self.thread.is_alive())
        run("ip", "-batch", "-", input=f"link delete {self.link}\nnetns delete {self.link}\n")
        if self.host:
            del self.node.names[self.host]
            self.node.publish()


class Release:
    """The StatefulSet and the jobs of a release. The caller decides when each pod is created."""

    def __init__(self, node, manifest):
        self.node = node
        self.pods = {}
        self.apply(manifest)

    def apply(self, manifest):
        self.manifest = manifest
        self.node.store(manifest.config_maps())
        for item in manifest.all("Secret"):
            directory = self.node.scratch / "secrets" / item["metadata"]["name"]
            directory.mkdir(exist_ok=True)
            for key, text in item["data"].items():
                (directory / key).write_bytes(base64.b64decode(text))
        stateful_set = manifest.one("StatefulSet")
        self.name, self.spec = stateful_set["metadata"]["name"], stateful_set["spec"]
        self.domain = f"{self.spec['serviceName']}.{stateful_set['metadata']['namespace']}.svc.cluster.local"
        # This class starts pods in any order, and publishes their names at once. Kubernetes does so only with these fields.
        assert self.spec["podManagementPolicy"] == "Parallel"
        (service,) = [item["spec"] for item in manifest.all("Service") if item["metadata"]["name"] == self.spec["serviceName"]]
        assert service["clusterIP"] == "None" and service["publishNotReadyAddresses"]
        self.selectors = [item["spec"]["selector"] for item in manifest.all("Service")]
        self.selectors.append(manifest.one("PodDisruptionBudget")["spec"]["selector"]["matchLabels"])
        assert all(selects(selector, self.spec["template"]["metadata"]["labels"]) for selector in self.selectors)

    def host(self, ordinal):
        return f"{self.name}-{ordinal}.{self.domain}"

    def claim_name(self, ordinal):
        return f"{self.spec['volumeClaimTemplates'][0]['metadata']['name']}-{self.name}-{ordinal}"

    def volume(self, ordinal):
        return self.node.claim(self.claim_name(ordinal))

    def create(self, *ordinals):
        for ordinal in ordinals:
            spec = dict(self.spec["template"]["spec"])
            claim = {"name": self.spec["volumeClaimTemplates"][0]["metadata"]["name"], "persistentVolumeClaim": {"claimName": self.claim_name(ordinal)}}
            spec["volumes"] = spec["volumes"] + [claim]
            self.pods[ordinal] = Pod(self.node, f"{self.name}-{ordinal}", spec, self.host(ordinal))

    def delete(self, *ordinals):
        for ordinal in ordinals:
            self.pods.pop(ordinal).delete()

    def kill_all(self):
        for pod in self.pods.values():
            pod.send(signal.SIGKILL)
        self.delete(*self.pods)

    def lose_volume(self, ordinal):
        shutil.rmtree(self.volume(ordinal))

    def wait_until_ready(self):
        for pod in self.pods.values():
            for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
                wait_until(f"{probe} of {pod.name}", lambda: pod.passes(probe))

    def job(self, name, template):
        """Returns the exit code and the log."""
        assert not any(selects(selector, template["metadata"]["labels"]) for selector in self.selectors), f"{name} is selected as a member"
        pod = Pod(self.node, name, template["spec"])
        pod.thread.join(TIMEOUT)
        code = pod.exit_code
        assert code is not None, f"timeout: {name}"
        pod.delete()
        return code, pod.log(template["spec"]["containers"][0]["name"])

    def hook(self, manifest, event):
        """Returns the exit code and the log of the first job that fails, or else of the last one."""
        for item in manifest.hooks(event):
            if item["kind"] == "ConfigMap":
                self.node.store([item])
            elif (result := self.job(item["metadata"]["name"], item["spec"]["template"]))[0] != 0:
                break
        return result

    def upgrade(self, manifest, between=lambda: None):
        """Changes the number of pods in Helm's order. `between` runs after the first hook."""
        assert manifest.one("StatefulSet")["spec"]["template"] == self.spec["template"], "a resize would restart all pods"
        assert self.hook(manifest, "pre-upgrade")[0] == 0, "the hook before the upgrade failed"
        between()
        self.apply(manifest)
        wanted = set(range(self.spec["replicas"]))
        self.delete(*sorted(set(self.pods) - wanted))
        self.create(*sorted(wanted - set(self.pods)))
        assert self.hook(manifest, "post-upgrade")[0] == 0, "the hook after the upgrade failed"
        self.wait_until_ready()
