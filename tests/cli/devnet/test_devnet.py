"""`outcry devnet` as a person uses it: the demo, its check, and wrong use."""

import json
import shlex
import signal
import subprocess
import sys
from types import SimpleNamespace

import httpx
import psutil
import pytest
import typer

from outcry.cli.devnet import commands, live
from outcry.client import NotExecuted
from outcry.client.synchronous import Viewer
from outcry.devnet.cluster import Cluster
from outcry.devnet.layout import ClusterState, Layout
from outcry.devnet.outcomes import TROUBLE_S_MAX
from tests.waiting import wait_until

OUTCRY = [sys.executable, "-m", "outcry.cli.main", "devnet"]
DEMO_S_MAX = 240
STOP_S_MAX = 60


def devnet(*arguments, cwd, timeout=DEMO_S_MAX):
    return subprocess.run(
        [*OUTCRY, *arguments], cwd=cwd, capture_output=True, text=True, timeout=timeout, check=False
    )


def processes_below(directory):
    found = []
    for process in psutil.process_iter(["cmdline"]):
        if any(str(directory) in part for part in process.info["cmdline"] or ()):
            found.append(process.pid)
    return found


@pytest.mark.parametrize(
    "command",
    [
        *("up", "demo", "check", "status", "load", "down"),
        *("env", "join", "leave", "release", "rotate", "start", "stop"),
        *("live", "record-flow", "replay-flow", "crash", "price", "source"),
    ],
)
def test_every_command_explains_itself_with_an_example(command, outcry):
    shown = outcry("devnet", command, "--help")
    assert shown.code == 0
    assert f"Example: outcry devnet {command}" in shown.out


@pytest.mark.parametrize(
    "arguments",
    [
        ["up", "--validators", "0"],
        ["up", "--validators", "many"],
        ["up", "--seats", "4"],
        ["up", "--attesters", "17"],
        ["up", "--evm", "bitcoin"],
        ["up", "--market", "XOM-USD:auction=soon"],
        ["demo", "--validators", "1"],
        ["load", "--rate", "-5"],
        ["check"],
        ["up", "--live", "--detach"],
        ["replay-flow", "no such file"],
        ["up", "--funding-minute", "0"],
        ["live", "--market", "BTC-PERP", "--prices", __file__],
        *(["crash", "--fall", told] for told in ("0%", "100%", "-5%", "much", "nan", "")),
        ["crash", "--fall", "5%", "--rise", "5%"],
        ["crash", "--crowd", "25"],
        ["source", "v1", "broken"],
        ["fly"],
    ],
)
def test_wrong_use_ends_with_2(arguments, outcry):
    assert outcry("devnet", *arguments).code == 2


@pytest.mark.parametrize(
    ("arguments", "code"),
    [
        (["status"], "E901"),
        (["down"], "E901"),
        (["load"], "E901"),
        (["join"], "E901"),
        (["stop", "v1"], "E901"),
        (["env"], "E901"),
        (["live"], "E901"),
        (["crash", "--rise", "12.5"], "E901"),
        (["price", "BTC", "50000"], "E901"),
        (["source", "v1", "stuck"], "E901"),
        (["record-flow", "flow.csv"], "E901"),
        (["check", "no such file"], "E908"),
    ],
)
def test_a_refusal_ends_with_1_and_says_what_to_do(arguments, code, outcry):
    shown = outcry("devnet", *arguments)
    assert shown.code == 1
    assert f"error {code}" in shown.err
    assert "next:" in shown.err or "with:" in shown.err


def store_network(directory):
    state = ClusterState(
        network="", chain_id=1, vault="", tokens={}, evm="", evm_kind="", nodes=[], traders=[]
    )
    directory.mkdir(parents=True, exist_ok=True)
    Layout(directory).save(state)


def test_a_demo_does_not_delete_another_network(outcry, tmp_path):
    store_network(tmp_path / "mine")
    shown = outcry("devnet", "demo", "--dir", "mine")
    assert (shown.code, "mine holds a network" in shown.err) == (2, True)
    assert Layout(tmp_path / "mine").exists()


def test_a_demo_replaces_an_earlier_demo(tmp_path):
    commands._clear_for_demo(tmp_path)
    store_network(tmp_path)
    commands._clear_for_demo(tmp_path)
    assert not Layout(tmp_path).exists()


def test_a_demo_replaces_any_network_in_its_default_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    store_network(commands.DEMO_DIRECTORY)
    commands._clear_for_demo(commands.DEMO_DIRECTORY)
    assert not Layout(commands.DEMO_DIRECTORY).exists()


def test_a_second_demo_does_not_delete_files_that_were_there_before_the_first(tmp_path):
    (tmp_path / "notes.txt").touch()
    commands._clear_for_demo(tmp_path)
    store_network(tmp_path)
    with pytest.raises(typer.BadParameter):
        commands._clear_for_demo(tmp_path)
    assert (tmp_path / "notes.txt").exists()


@pytest.fixture
def where(tmp_path):
    """A folder for a demo, whose network ends with the test."""
    folder = tmp_path / "a place with spaces"
    folder.mkdir()
    yield folder
    if processes_below(folder):
        Cluster(folder / commands.DEMO_DIRECTORY).down()


@pytest.mark.cluster
def test_the_demo_ends_with_a_report_that_the_checker_confirms(where):
    shown = devnet("demo", "--validators", "2", "--keep", "--json", "report.json", cwd=where)
    assert shown.returncode == 0, shown.stdout + shown.stderr
    report = json.loads((where / "report.json").read_text())
    assert len(report["validators"]) == 2
    assert {item["checkpoint_root"] for item in report["validators"]} != {""}
    assert len(report["fills"]) >= 20
    assert report["latency_ms"]["count"] == 40
    assert report["chat"]["equal_on_all_nodes"]
    assert len(report["chat"]["messages"]) == 3
    assert {item["what"] for item in report["settlement"]} == {"deposit", "rollup", "payout"}
    changes = {}
    for item in report["balances"]:
        changes.setdefault(item["token"], []).append(item["after"] - item["before"])
    assert all(min(pair) < 0 < max(pair) and sum(pair) <= 0 for pair in changes.values())

    report["balances"][0]["after"] += 1
    report["fills"][3]["price"] += 1
    (where / "forged.json").write_text(json.dumps(report))
    forged = devnet("check", "forged.json", cwd=where)
    assert forged.returncode == 1
    assert "error E906" in forged.stderr
    assert devnet("down", "--dir", str(commands.DEMO_DIRECTORY), cwd=where).returncode == 0
    assert processes_below(where) == []

    checked = devnet("check", "report.json", "--json", "findings.json", cwd=where)
    assert checked.returncode == 0, checked.stdout + checked.stderr
    assert all(item["holds"] for item in json.loads((where / "findings.json").read_text()))
    assert processes_below(where) == []


def begin(*arguments, cwd, until):
    """A process of the command, once it has said `until`; with all that it said so far."""
    running = subprocess.Popen(
        [*OUTCRY, *arguments], cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )
    said = ""
    for line in running.stdout:
        said += line
        if until in line:
            return running, said
    raise AssertionError(f"it ended before it said {until!r}:\n{said}")


def stopped(running, by):
    """Exit code and last words after a signal."""
    running.send_signal(by)
    rest = running.stdout.read()
    return running.wait(STOP_S_MAX), rest


def first_block(cwd):
    (node,) = json.loads((cwd / "net.json").read_text())["nodes"]
    assert node["name"] == "v0"
    url = f"{node['api']}/v1/blocks/1"
    return wait_until(lambda: httpx.get(url, trust_env=False).json().get("cid"))


def run_as(*who, line, cwd):
    """Run a command of Outcry in the environment that `devnet env` prints."""
    script = devnet("env", *who, cwd=cwd).stdout + f"{shlex.join(OUTCRY[:-1])} {line}"
    subprocess.run(["sh", "-c", script], check=True)


@pytest.mark.cluster
def test_sigterm_stops_a_network_up_continues_it_with_bots_and_down_ends_both(tmp_path):
    words = "up", "--validators", "1", "--traders", "2", "--json", "net.json"
    up, _ = begin(*words, cwd=tmp_path, until="Ctrl-C stops it")
    first = first_block(tmp_path)
    run_as(line="swap 100 USD ETH --yes", cwd=tmp_path)
    assert " v0 " in devnet("status", cwd=tmp_path).stdout
    load, _ = begin("load", "--seconds", "600", "--accounts", "2", cwd=tmp_path, until="sending")
    for running, wanted in ((load, 130), (up, 0)):
        code, rest = stopped(running, signal.SIGTERM)
        assert (code, "Traceback" in rest) == (wanted, False), rest
    assert processes_below(tmp_path) == []

    up, _ = begin(*words, "--live", cwd=tmp_path, until="are trading")
    assert first_block(tmp_path) == first
    page = up.stdout.readline()
    assert page.startswith("Trading page: http://127.0.0.1:")
    with Viewer.connect(page.split()[-1].rstrip("/")) as viewer:
        assert [pool.positions for pool in viewer.liquidity.pools()] == [3, 3, 3]
        wait_until(viewer.funds.all)
        wait_until(lambda: len({it.feed.kind for it in viewer.outcomes.list() if it.ask}) == 2)
    run_as("v0", line="vote perpetual SOL --price-step 0.001 --size-step 0.1", cwd=tmp_path)
    assert devnet("down", cwd=tmp_path).returncode == 0
    rest, _ = up.communicate(timeout=TROUBLE_S_MAX / 2)  # the bots would try for all of that time
    assert (up.returncode, "another command has stopped them" in rest) == (0, True), rest
    assert processes_below(tmp_path) == []


def test_bots_that_give_up_do_not_end_the_network(monkeypatch, capsys):
    async def give_up(*_):
        raise NotExecuted(bytes(32), "accepted")

    monkeypatch.setattr(live, "_trade", give_up)
    cluster = SimpleNamespace(is_running=lambda: True, refresh=lambda: None)
    assert live.trade_while_up(cluster) is False
    assert "the bots have given up" in capsys.readouterr().err
