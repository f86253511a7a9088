"""A cluster from `setup`: whom its certificates name, and what its backups show."""

import asyncio
import shutil
import time
from pathlib import Path

from holdfast_client import AsyncClient, Client, HoldfastError, Settings

from harness import Lab, attempt, expect, free_port, run, wait_until


class Site:
    """The running member m1 of the directory `prod`."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.port = lab, free_port()
        run(lab.holdfast, "setup", "prod", "--in-place", "--members", f"m1=127.0.79.1:{self.port}")
        self.member = lab.start("m1", lab.holdfast, "serve", "--config-file", "prod/members/m1/holdfast.yaml")
        self("put ready yes", "cert issue prod shop --grant shop/")

    def error(self, words: str, folder: str = "prod/operator", timeout: str = "60s") -> str:
        """Empty if the command succeeds."""
        done = attempt("bash", "-c", f'. {folder}/env && "$0" {words}', self.lab.holdfast,
                       environment={"HOLDFAST_TIMEOUT": timeout})
        return done.stderr or "failed" if done.returncode else ""

    def __call__(self, *commands: str) -> None:
        for words in commands:
            expect(words, self.error(words), "")


def test_renewal_for_a_deleted_user(lab: Lab) -> None:
    site = Site(lab)
    site("user delete shop")
    # A renewal begins after the one before it, so the second begins after the deletion.
    for _ in range(2):
        time.sleep(2)
        site("setup prod")
    site("user add shop:new", "user grant-role shop shop")
    for words in ["setup prod", "cert revoke prod/users/shop"]:
        site(words)
        expect(f"after {words} the folder names no user", "cert accept" in site.error("get shop/a", "prod/users/shop"))
    site("cert accept prod/users/shop/user.crt")
    for words in ["setup prod", "cert revoke prod/users/shop"]:
        site(words)
        expect(f"an accepted folder works after {words}", site.error("get shop/a", "prod/users/shop"), "")

    shutil.copytree("prod", "copy", ignore=shutil.ignore_patterns("data", "backups"))
    site("user delete shop", "role delete shop", "cert issue prod shop --grant shop/", "cert issue prod shop")
    site("cert issue copy shop", "cert issue copy shop")
    expect("of two renewals only that of the new user works",
           [site.error("get shop/a", f"{home}/users/shop") == "" for home in ["prod", "copy"]], [True, False])


def test_saved_backup_is_encrypted(lab: Lab) -> None:
    site = Site(lab)
    site("put key swordfish", "snapshot save saved.db", "snapshot save saved.age",
         "snapshot save plain.db --recipient none")
    expect("only the backup that was asked for is plain",
           [b"swordfish" in Path(file).read_bytes() for file in ["saved.db", "saved.age", "plain.db"]],
           [False, False, True])
    site.member.stop()
    shutil.rmtree("prod/members/m1/data/member")
    settings = "--config-file prod/members/m1/holdfast.yaml"
    expect("a restore asks for the key", "--identity" in site.error(f"snapshot restore saved.db {settings}"))
    site(f"snapshot restore saved.db {settings} --identity prod/authority/backup.key")
    lab.start("restored", lab.holdfast, "serve", *settings.split())
    site("get key | grep swordfish")


def test_revoked_certificate_of_the_mirror(lab: Lab) -> None:
    site = Site(lab)
    second = f"https://127.0.79.2:{site.port}"
    site(f"setup prod --site west --members w1=127.0.79.2:{site.port}", "cert issue prod root")
    shutil.copytree("prod/operator", "mirror")
    site("cert issue prod root")
    # Outside the directory of `setup`, `cert revoke` knows only the first site.
    shutil.copytree("prod/operator", "own")
    lab.start("w1", lab.holdfast, "serve", "--config-file", "prod/members/w1/holdfast.yaml")
    flags = f"--to {second} --dest-cacert $HOLDFAST_CACERT --dest-cert $HOLDFAST_CERT " \
        "--dest-key $HOLDFAST_CERT_KEY"
    mirror = lab.start("mirror", "bash", "-c", f'. mirror/env && exec "$0" mirror start --from $HOLDFAST_ENDPOINTS '
                       f"--timeout 60s {flags}", lab.holdfast)
    mirror.wait_for_output("following")
    expect("it is revoked", site.error("cert revoke mirror/user.crt", "own"), "")
    expect("the mirror ends", mirror.exit_code(), 1)
    site(f"mirror takeover --force {flags}")
    expect("the second site rejects it", "is revoked" in site.error(f"get ready --endpoints {second}", "mirror"))


def python_errors(endpoint: str, folder: str, timeout: float) -> list[str]:
    """Of the blocking client and that for asyncio."""
    settings = Settings(endpoint, user="shop", password="pw", cacert=f"{folder}/client-ca.crt",
                        cert=f"{folder}/user.crt", cert_key=f"{folder}/user.key", timeout=timeout)

    def read() -> None:
        with Client(settings) as client:
            client.get("shop/key")

    async def read_in_loop() -> None:
        async with AsyncClient(settings) as client:
            await client.get("shop/key")

    errors = []
    for call in [read, lambda: asyncio.run(read_in_loop())]:
        try:
            call()
        except HoldfastError as error:
            errors.append(str(error))
    return errors


def test_revoked_key_of_a_member(lab: Lab) -> None:
    site = Site(lab)
    shop, endpoint = "prod/users/shop", f"https://127.0.79.1:{site.port}"
    site("user passwd shop --new-user-password pw")
    site.member.stop()
    shutil.copytree("prod/members/m1", "leaked")
    settings = Path("prod/members/m1/holdfast.yaml").read_text()
    Path("thief.yaml").write_text(settings.replace("prod/members/m1", "leaked"))
    site("cert revoke prod/members/m1", "cert revoke prod/members/m1")
    thief = lab.start("thief", lab.holdfast, "serve", "--config-file", "thief.yaml")
    # This also waits for the start.
    run("etcdctl", "get", "shop/key", "--endpoints", endpoint, "--cacert", f"{shop}/client-ca.crt", "--cert",
        f"{shop}/user.crt", "--key", f"{shop}/user.key", "--command-timeout", "60s", "--dial-timeout", "60s")
    wait_until("the command rejects the old key", lambda: "revoked" in site.error("get shop/key", shop, "2s"))
    wait_until("so does Python", lambda: sum("revoked" in error for error in python_errors(endpoint, shop, 2)) == 2)
    thief.stop()
    lab.start("m1", lab.holdfast, "serve", "--config-file", "prod/members/m1/holdfast.yaml")
    expect("they accept the new one", (site.error("get shop/key", shop), python_errors(endpoint, shop, 60)), ("", []))
