"""Real PostgreSQL servers on this machine, and a fixture that runs a test on both databases."""

import os
import pwd
import shutil
import signal
import subprocess
import tempfile
from contextlib import contextmanager, suppress
from itertools import count
from pathlib import Path

import psutil
import pytest

from outcry.devnet.processes import reserve_port
from outcry.storage.history.postgresql.url import DatabaseUrl
from tests.waiting import WAIT_S, wait_until

INSTALLED = (Path(__file__).parent.parent / ".extras" / "postgresql").resolve()
PASSWORD = "not-to-be-shown"
SETTINGS = """
listen_addresses = '127.0.0.1'
fsync = off
shared_buffers = 16MB
"""
needs_server = pytest.mark.extras("postgresql")
DATABASES = ["sqlite", pytest.param("postgresql", marks=needs_server)]
on_both = pytest.mark.parametrize("history_url", DATABASES, indirect=True)
_roles = count()


def _owner():
    """The server refuses to run as root."""
    if os.geteuid():
        return {}
    nobody = pwd.getpwnam("nobody")
    return {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}


class Server:
    def __init__(self, folder, installed):
        self.folder, self.installed = folder, installed
        self.data, self.port = folder / "data", reserve_port()
        self._process = None

    def own(self, path):
        if owner := _owner():
            os.chown(path, owner["user"], owner["group"])

    def spawn(self, program, *arguments):
        command = [self.installed / "bin" / program, "-D", self.data, *map(str, arguments)]
        with (self.folder / "log").open("ab") as log:
            return subprocess.Popen(
                command, cwd=self.folder, env={"TZ": "GMT"}, stdout=log, stderr=log, **_owner()
            )

    def run(self, program, *arguments):
        assert self.spawn(program, *arguments).wait(WAIT_S) == 0, (self.folder / "log").read_text()

    def start(self, *options):
        self._process = self.spawn("postgres", "-p", self.port, "-k", self.folder, *options)
        wait_until(self._answers)

    def _answers(self):
        from pg8000.exceptions import Error

        assert self._process.poll() is None, (self.folder / "log").read_text()
        with suppress(Error):
            return self.sql("SELECT 1")

    def crash(self):
        if self._process:
            self._process.send_signal(signal.SIGQUIT)
            self._process.wait(WAIT_S)

    @contextmanager
    def away(self):
        self.crash()
        try:
            yield
        finally:
            self.start()

    @contextmanager
    def frozen(self):
        """The server's connections stay open, and it answers none."""
        main = psutil.Process(self._process.pid)
        main.suspend()
        children = main.children()
        try:
            for child in children:
                child.suspend()
            yield
        finally:
            for process in (*children, main):
                process.resume()

    def sql(self, sql, role="postgres"):
        from pg8000.native import Connection

        path = f"{self.folder}/.s.PGSQL.{self.port}"
        with Connection(role, database="postgres", unix_sock=path, ssl_context=False) as session:
            return session.run(sql)

    def new_url(self):
        """A new role with an empty schema, which is much quicker to make than a database."""
        role = f"node{next(_roles)}"
        self.sql(f"CREATE USER {role} PASSWORD '{PASSWORD}'; CREATE SCHEMA AUTHORIZATION {role}")
        return f"postgresql://{role}:{PASSWORD}@127.0.0.1:{self.port}/postgres"

    @contextmanager
    def replica(self):
        with _server(self.installed) as replica:
            source = "-h", self.folder, "-p", self.port, "-U", "postgres"
            replica.run("pg_basebackup", *source, "-R", "--no-sync", "--checkpoint=fast")
            replica.start()
            yield replica


@contextmanager
def _server(installed):
    # Not below pytest's folder, which is closed to other users, and too long for a Unix socket.
    with tempfile.TemporaryDirectory(prefix="outcry-postgresql-", dir="/tmp") as folder:
        server = Server(Path(folder), installed)
        server.own(folder)
        try:
            yield server
        finally:
            server.crash()


@pytest.fixture(scope="session")
def postgresql():
    with _server(INSTALLED) as server:
        if _owner() and not all(path.stat().st_mode & 1 for path in INSTALLED.parents):
            server.installed = shutil.copytree(INSTALLED, server.folder / "copy", symlinks=True)
        server.run(
            "initdb",
            *("--username=postgres", "--auth-local=trust", "--auth-host=scram-sha-256"),
            *("--encoding=UTF8", "--locale-provider=icu", "--icu-locale=en", "--no-sync"),
        )
        with (server.data / "postgresql.conf").open("a") as file:
            file.write(SETTINGS)
        server.start()
        yield server


@pytest.fixture
def history_url(request):
    """None for SQLite; in the second run of a test that is `on_both`, an empty database."""
    return new_history_url(request)


def new_history_url(request):
    if getattr(request, "param", "sqlite") == "sqlite":
        return None
    server = request.getfixturevalue("postgresql")
    return DatabaseUrl.parse(server.new_url())
