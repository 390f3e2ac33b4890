"""What holds for every test: hypothesis' profile, two clusters at a time, no silent skips.

A skipped test proves nothing, so a run fails when a test is skipped that
`tests/allowed_skips.txt` does not name. Tests marked `extras` are skipped, with a reason, when
`make setup-extras` has not been run.
"""

import gc
import logging
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from zlib import crc32

import httpx
import psutil
import pytest
import structlog
from httpx._transports import default as _default
from hypothesis import settings

import tests.seeding.entropy

# isort: split
import tests.pure  # noqa: F401

# isort: split
from outcry.chat import stamps
from outcry.primitives import keystore
from outcry.primitives.runtime.collector import collect_rarely
from tests.seeding.seed import DEFAULT_SEED, SEED
from tests.sizes import sized
from tests.waiting import PATIENCE_S

pytest_plugins = [
    "outcry.testing",
    "tests.endpoint_limits",
    "tests.forking.plugin",
    "tests.node_logs",
    "tests.postgresql",
    "tests.seeding.plugin",
    "tests.stalls",
]

ROOT = Path(__file__).resolve().parent.parent
ALLOWED_SKIPS = Path(__file__).with_name("allowed_skips.txt")
ANVIL = ROOT / ".extras" / "bin" / "anvil"
SURVIVORS = Path(__file__).with_name("survivors.py")
PROMTOOL = ROOT / ".extras" / "prometheus" / "usr" / "bin" / "promtool"
EXTRAS = {
    "anvil": ANVIL,
    "bittytax": ROOT / ".extras" / "bittytax" / "bin" / "bittytax",
    "ethereumjs": ROOT / ".extras" / "ethereumjs" / "node_modules" / "@ethereumjs" / "vm",
    "kubo": ROOT / ".extras" / "kubo" / "bin" / "ipfs",
    "postgresql": ROOT / ".extras" / "postgresql" / "bin" / "postgres",
    "promtool": PROMTOOL,
    "schemathesis": ROOT / ".extras" / "schemathesis" / "installed.txt",
    "uniswap": ROOT / ".extras" / "uniswap" / "node_modules" / "@uniswap" / "v3-core",
    "venues": ROOT / ".extras" / "venues" / "node_modules",
    "ccxt": ROOT / ".extras" / "ccxt" / "installed.txt",
    "freqtrade": ROOT / ".extras" / "freqtrade" / "installed.txt",
    "hummingbot": ROOT / ".extras" / "hummingbot" / "app",
    "nautilus": ROOT / ".extras" / "nautilus" / "installed.txt",
}

CLUSTERS = ("clusters 1", "clusters 2")
MEMORY = Path("/dev/shm")  # files there are written without waiting for a disk
MEMORY_BYTES_MIN = 4 << 30  # with less, the tests' files go where they usually go

# A property is tried on so many examples, unless each takes long. Only another seed draws new ones.
settings.register_profile(
    "seeded",
    deadline=None,
    database=None,
    derandomize=SEED == DEFAULT_SEED,
    print_blob=True,
    max_examples=sized(12, 500),
)
settings.load_profile("seeded")


class SkipGuard:
    """Collects what was skipped and fails the run for what the list does not allow."""

    def __init__(self, patterns: list[str]) -> None:
        self._patterns = patterns
        self.refused: dict[str, str] = {}  # node id -> the reason that the test gave

    def note(self, nodeid: str, longrepr: object) -> None:
        """Remember one skipped test or module."""
        if not any(fnmatchcase(nodeid, pattern) for pattern in self._patterns):
            self.refused[nodeid] = str(longrepr[2]) if isinstance(longrepr, tuple) else "no reason"

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.skipped and not hasattr(report, "wasxfail"):
            self.note(report.nodeid, report.longrepr)

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.skipped:
            self.note(report.nodeid, report.longrepr)

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if self.refused and session.exitstatus in (
            pytest.ExitCode.OK,
            pytest.ExitCode.NO_TESTS_COLLECTED,
        ):
            session.exitstatus = pytest.ExitCode.TESTS_FAILED

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if not self.refused:
            return
        terminalreporter.section("skipped, but not in tests/allowed_skips.txt", red=True)
        for nodeid, reason in sorted(self.refused.items()):
            terminalreporter.line(f"{nodeid}: {reason}")


def allowed_skips(text: str) -> list[str]:
    """The patterns of `allowed_skips.txt`; a line without a reason is an error."""
    patterns = []
    for line in text.splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        pattern, _, reason = line.partition("|")
        if not reason.strip():
            raise pytest.UsageError(f"allowed_skips.txt: no reason given in: {line}")
        patterns.append(pattern.strip())
    return patterns


def pytest_configure(config: pytest.Config) -> None:
    collect_rarely()
    # Whoever starts tests in the background may have had Ctrl-C ignored; children inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    if not hasattr(config, "workerinput"):  # under xdist the controller sees every report
        guard = SkipGuard(allowed_skips(ALLOWED_SKIPS.read_text()))
        config.pluginmanager.register(guard, "skip-guard")
        end_survivors()
        keep_files_in_memory()


def keep_files_in_memory() -> None:
    """Have `tmp_path` in memory, if there is plenty: validators and journals sync all the time."""
    if "PYTEST_DEBUG_TEMPROOT" in os.environ or not MEMORY.is_dir():
        return
    disk = os.statvfs(MEMORY)
    free = min(disk.f_bavail * disk.f_frsize, psutil.virtual_memory().available)
    if free >= MEMORY_BYTES_MIN and not disk.f_flag & os.ST_NOEXEC:
        os.environ["PYTEST_DEBUG_TEMPROOT"] = str(MEMORY)


def end_survivors() -> None:
    """Have all processes that this session starts end with it, even if it is killed."""
    session = os.getpid()
    name = f"STARTED_BY_TESTS_{session}"
    subprocess.Popen(
        [sys.executable, "-I", "-S", str(SURVIVORS), f"{name}=1", str(session)],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    )
    os.environ[name] = "1"


def group_of(item: pytest.Item, files: dict[Path, str]) -> str:
    """The tests of a group run one after the other, in one process.

    The tests of a file share what its fixtures made. Clusters mostly wait, so two may run at a
    time; their `files` take turns at the two groups.
    """
    if mark := item.get_closest_marker("xdist_group"):
        return str(mark.args[0])
    if item.get_closest_marker("cluster") is None:
        return item.nodeid.partition("::")[0]
    if "outcry_cluster" in item.fixturenames:
        return CLUSTERS[0]
    if item.path.parent.name == "page":  # these share one, too
        return CLUSTERS[1]
    return files.setdefault(item.path, CLUSTERS[len(files) % len(CLUSTERS)])


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> Iterator[None]:
    """Mark all tests, let pytest select by the marks, and order what is left."""
    add_marks(items)
    yield
    items[:] = longest_first(items)


def add_marks(items: list[pytest.Item]) -> None:
    begun, files = set(), {}
    for item in items:
        function = item.nodeid.partition("[")[0]
        if item.get_closest_marker("exhaustive") and function in begun:
            item.add_marker(pytest.mark.long)
        begun.add(function)
        item.add_marker(pytest.mark.xdist_group(group_of(item, files)))
        extras = item.get_closest_marker("extras")
        for name in extras.args if extras else ():
            item.add_marker(pytest.mark.process)
            if not EXTRAS[name].exists():
                reason = f"needs {name}; make setup-extras brings it"
                item.add_marker(pytest.mark.skip(reason=reason))


def longest_first(items: list[pytest.Item]) -> list[pytest.Item]:
    """Quick files fill the time beside slow ones. The tests of a file keep their order, since they
    share what its fixtures made."""
    places = {item.path: place(item) for item in sorted(items, key=place, reverse=True)}
    return sorted(items, key=lambda item: places[item.path])


def place(item: pytest.Item) -> tuple[int, int]:
    """Clusters come first, then other slow tests. The folders are mixed, alike in each run: some
    mostly wait and others start browsers, so all workers in one would idle or overload the cores.
    """
    if item.get_closest_marker("cluster"):
        return 0, 0
    is_slow = any(map(item.get_closest_marker, ("process", "long", "smoke")))
    return 1 if is_slow else 2, crc32(item.path.name.encode())


def pytest_collection_finish() -> None:
    """Thousands of tests and all modules stay: Python need not look through them for garbage."""
    gc.collect()
    gc.freeze()


@pytest.fixture(autouse=True, scope="session")
def _collected_tests_stay_frozen() -> Iterator[None]:
    """Benchmarks and loads unfreeze all objects; each later collection would take a second."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(gc, "freeze", lambda: None)
        patch.setattr(gc, "unfreeze", lambda: None)
        yield


@pytest.fixture(scope="session")
def anvil_binary() -> Path:
    """The anvil binary; a test that asks for it carries the mark `extras("anvil")`."""
    assert ANVIL.exists(), 'mark this test with @pytest.mark.extras("anvil")'
    return ANVIL


@pytest.fixture(autouse=True, scope="session")
def _loggers_follow_their_configuration() -> Iterator[None]:
    """A logger that was used keeps its configuration in a node, but not from test to test."""
    configure = structlog.configure
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            structlog,
            "configure",
            lambda *args, **kw: configure(*args, **(kw | {"cache_logger_on_first_use": False})),
        )
        yield


@pytest.fixture(autouse=True, scope="session")
def _servers_log_apart() -> Iterator[None]:
    """What servers in other threads log is in a failure's report, never in a command's output."""
    processors = structlog.get_config()["processors"]
    *steps, render = processors

    def render_apart(logger, method, event):
        line = render(logger, method, event)
        if threading.current_thread() is threading.main_thread():
            return line
        os.write(sys.__stderr__.fileno(), f"{line}\n".encode(errors="replace"))
        raise structlog.DropEvent

    structlog.configure(processors=[*steps, render_apart])
    yield
    structlog.configure(processors=processors)


@pytest.fixture(autouse=True, scope="session")
def _authorities_are_read_once() -> Iterator[None]:
    """httpx reads all public certificates for each new client, which takes 20 ms or more."""
    create, public = _default.create_ssl_context, cache(httpx.create_ssl_context)

    def once(**options):
        is_plain = options == {"verify": True, "cert": None, "trust_env": False}
        return public(**options) if is_plain else create(**options)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(_default, "create_ssl_context", once)
        yield


@pytest.fixture(autouse=True, scope="session")
def _nodes_may_start_slowly() -> Iterator[None]:
    """A node that catches up beside other clusters can need minutes before it is ready."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("outcry.devnet.cluster.NODE_READY_MS", PATIENCE_S * 1_000)
        yield


@pytest.fixture(autouse=True, scope="session")
def _passphrases_are_stretched_once() -> Iterator[None]:
    """Each command of a test opens the same wallet again."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(keystore, "scrypt", cache(keystore.scrypt))
        yield


@pytest.fixture
def _cheap_stamps(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """A private message takes 8 tries to stamp, not 400, unless another process checks it."""
    if not any(map(request.node.get_closest_marker, ("process", "cluster"))):
        monkeypatch.setattr(stamps, "_BOUND", stamps._BOUND * stamps.STAMP_TRIES // 8)


@pytest.fixture(autouse=True)
def _logs_as_before() -> Iterator[None]:
    """A node silences httpx: a later test would find no secret in its log, whatever it held."""
    kept = structlog.get_config()
    levels = {logger: logger.level for logger in map(logging.getLogger, ("", "httpx", "httpcore"))}
    yield
    structlog.configure(**kept)
    logging.disable(logging.NOTSET)
    for logger, level in levels.items():
        if logger.level != level:
            logger.setLevel(level)


@pytest.fixture(autouse=True)
def _environment_as_before() -> Iterator[None]:
    """A local Dask cluster sets PYTHONHASHSEED, which the programs of later tests would inherit."""
    kept = dict(os.environ)
    yield
    for name in os.environ.keys() - kept.keys():  # `clear` would show other threads an empty one
        del os.environ[name]
    os.environ.update(kept)
