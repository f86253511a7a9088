"""Moves stores between Holdfast and real releases of etcd. The words `3_5` and `3_4` select one release."""

import check
import migrate

from harness import Lab
from harness.programs import etcd_3_4, etcd_3_5


def test_snapshot_files_3_5(lab: Lab) -> None:
    check.snapshot_files(lab, etcd_3_5())


def test_corrupt_alarm_3_5(lab: Lab) -> None:
    check.corrupt_alarm(lab, etcd_3_5())


def test_migrate_under_load_3_5(lab: Lab) -> None:
    migrate.under_load(lab, etcd_3_5())


def test_migrate_interrupted_3_5(lab: Lab) -> None:
    migrate.interrupted_switch(lab, etcd_3_5())


def test_snapshot_files_3_4(lab: Lab) -> None:
    check.snapshot_files(lab, etcd_3_4())


def test_migrate_under_load_3_4(lab: Lab) -> None:
    migrate.under_load(lab, etcd_3_4())


def test_migrate_interrupted_3_4(lab: Lab) -> None:
    migrate.interrupted_switch(lab, etcd_3_4())
