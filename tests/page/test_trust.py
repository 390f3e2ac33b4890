"""The proof of an order's place, and the warning if a second node tells something else."""

import json
import os
import re
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import msgspec
import pytest
from playwright.sync_api import expect

from outcry.cli.verify_order import PROVING_BLOCKS
from tests.page.browser import PHONE
from tests.page.trading import Form, program
from tests.waiting import recorded_block

pytestmark = pytest.mark.cluster

COMMAND_S_MAX = 120


def false_root(path, said):
    if path == "/v1/blocks":
        said["blocks"][0]["root"] = "0x" + "ab" * 32


def false_keys(path, said):
    if path == "/v1/sealing":
        said["certificate"] = "0x" + msgspec.msgpack.encode([1, b"others", []]).hex()


def false_genesis(path, said):
    if path == "/v1/genesis":
        said["vault"] = "0x" + "ab" * 20


@pytest.fixture
def liar(cluster):
    """A server that passes on a real node's answers, after its `lie` has changed them."""
    node = cluster.state.nodes[1].api

    class Passing(BaseHTTPRequestHandler):
        def do_GET(self):
            answer = client.get(node + self.path)
            said = answer.json()
            server.lie(self.path.partition("?")[0], said)
            self.send_response(answer.status_code)
            self.send_header("access-control-allow-origin", "*")
            self.end_headers()
            self.wfile.write(json.dumps(said).encode())

        def log_message(self, *_):
            pass

    with (
        httpx.Client(trust_env=False, timeout=COMMAND_S_MAX) as client,
        ThreadingHTTPServer(("127.0.0.1", 0), Passing) as server,
    ):
        server.lie = lambda *_: None
        server.host = f"127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


def look_again(page):
    """As if the user came back to the tab, which has the page compare at once."""
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")


def run_as_shown(command, folder):
    variables = {name: text for name, text in os.environ.items() if "OUTCRY" not in name}
    variables["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{variables['PATH']}"
    done = subprocess.run(
        ["/bin/sh", "-c", command],
        cwd=folder,
        env=variables,
        capture_output=True,
        text=True,
        timeout=COMMAND_S_MAX,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_the_proof_says_what_its_commands_confirm(cluster, sign_in, tmp_path):
    page = sign_in(path="#/trade/XOM-USD")
    Form(page).place(price="0.01", size="5")
    page.get_by_role("table", name="Orders").get_by_role("button", name="Proof").click()

    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text(re.compile(r"Validators with \d+% of the power voted"))
    expect(dialog.get_by_role("img")).to_have_accessible_name(re.compile(r"v\d: first"))
    sentence = dialog.get_by_text("validators signed that they received").inner_text()
    place, count, height = map(int, re.search(r"(\d+) of (\d+) in block (\d+)", sentence).groups())
    with page.expect_download() as saving:
        dialog.get_by_role("button", name="Save receipt.json").click()
    saving.value.save_as(tmp_path / saving.value.suggested_filename)
    of_block, of_receipt = dialog.locator(".command code").all_inner_texts()
    with program(cluster, page.wallet):
        pass  # it cancels the order at its end

    for node in cluster.state.nodes:
        recorded_block(node.api, height + PROVING_BLOCKS)
    assert f"block {height}: {count} envelopes" in run_as_shown(of_block, tmp_path)
    assert f"block {height}, position {place - 1}" in run_as_shown(of_receipt, tmp_path)


def test_a_node_that_tells_something_else_raises_the_alarm(visit, liar):
    page = visit()
    page.get_by_role("button", name="Checked against").click()
    dialog, alarm = page.get_by_role("dialog"), page.locator(".trust-alarm[role=alert]")
    expect(dialog).to_contain_text("A dishonest node could serve a page without this warning")
    expect(dialog).to_contain_text("outcry page --node")
    dialog.get_by_role("textbox").fill(f"http://{liar.host}")
    dialog.get_by_role("textbox").press("Enter")
    expect(dialog.locator(".agrees", has_text=liar.host)).to_be_visible()
    page.keyboard.press("Escape")
    expect(page.get_by_role("button", name=f"Checked against {liar.host}")).to_be_visible()

    for liar.lie, warning in ((false_root, "different balances"), (false_keys, "different valid")):
        look_again(page)
        expect(alarm).to_contain_text(re.compile(f"{liar.host} .*{warning}"))

    liar.lie = lambda _, said: said.clear()  # silence does not take the warning back
    with page.expect_response(lambda answer: liar.host in answer.url):
        look_again(page)
    alarm.get_by_role("button", name="Details").click()
    expect(dialog.locator(".differs")).to_contain_text(liar.host)
    liar.lie = lambda *_: None
    look_again(page)
    expect(alarm).to_have_count(0)

    liar.lie = false_genesis
    page.set_viewport_size(PHONE["viewport"])
    page.reload()  # the node is remembered
    expect(alarm).to_contain_text("different networks")
    expect(alarm).to_be_in_viewport(ratio=1)
