"""Calls between browsers, with Chromium's fake microphone and camera."""

import os
import re
import shutil
from unittest.mock import patch

import pytest
from playwright.sync_api import expect

from outcry import Wallet
from outcry.chat import stamps
from outcry.client.synchronous import Trader
from tests.page.browser import NO_CHROMIUM, chromium, open_browser, serious_faults, served
from tests.page.loading.weight import PAGE
from tests.page.test_private import (
    address_to,
    button,
    heard,
    open_talk,
    say,
    show_direct,
    until,
    words,
)
from tests.page.wallet import connect, funded_many, install
from tests.sizes import sized

CALLERS = sized(3, 6)  # the 60 streams of six need a machine on which little else runs
FEW_TRIES = 2  # for the stamp of a message
JOINING_MS = 150_000  # the page itself gives each link 120 s to connect
SWITCHES = (
    "--use-fake-device-for-media-stream=fps=5",
    "--use-fake-ui-for-media-stream",
    "--allow-loopback-in-peer-connection",
    "--disable-features=WebRtcHideLocalIpsWithMdns",
)
WATCH = """
  Object.assign(window, { connections: [], tracks: [], isDenied: false });
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(options) { super(options); connections.push(this); }
  };
  const capture = MediaDevices.prototype.getUserMedia;
  MediaDevices.prototype.getUserMedia = async function (wanted) {
    if (isDenied) throw new DOMException("", "NotAllowedError");
    const cheap = wanted.video  // one machine encodes up to 30 streams of each kind
      ? { video: { width: 96, height: 54, frameRate: 2 } }
      : { audio: { echoCancellation: false, noiseSuppression: false, autoGainControl: false } };
    const stream = await capture.call(this, cheap);
    tracks.push(...stream.getTracks());
    return stream;
  };
"""
RECEIVING = """async (field) => {
  const open = connections.filter((one) => one.connectionState === "connected");
  const reports = await Promise.all(open.map((one) => one.getStats()));
  const rows = reports.flatMap((report) => [...report.values()]);
  return rows.filter((row) => row.type === "inbound-rtp" && row[field] > 0).length;
}"""
DEVICES = "tracks.filter((one) => one.readyState === 'live').map((one) => one.kind)"


@pytest.fixture(scope="module")
def browser():
    if not chromium() and not os.environ.get("CI"):
        pytest.skip(NO_CHROMIUM)
    with open_browser(*SWITCHES) as opened:
        yield opened


@pytest.fixture(scope="module")
def address_of(cluster, tmp_path_factory):
    """A copy of the page whose stamps take next to no work, and a node that accepts them.

    Each signal of a call needs a stamp. With real ones, a busy machine sends its heartbeats and
    offers after the others have stopped waiting for them.
    """
    folder = shutil.copytree(PAGE, tmp_path_factory.mktemp("calls") / "page")
    usual = f"={stamps.STAMP_TRIES}n,"
    [stamping] = [file for file in folder.glob("*.js") if usual in file.read_text()]
    stamping.write_text(stamping.read_text().replace(usual, f"={FEW_TRIES}n,"))
    with (
        patch.object(stamps, "_BOUND", 2**64 // FEW_TRIES),
        served(folder, [cluster.state.nodes[0].api]) as url,
    ):
        yield lambda _: url


def enter(visit, wallet):
    page = visit(before=lambda page: (install(page, wallet), page.add_init_script(WATCH)))
    connect(page)
    show_direct(page)
    return page


def press(page, *names):
    for name in names:
        button(page, name).click()


def tiles(page):
    return page.get_by_role("region", name="Call", exact=True).get_by_role("listitem")


def sees_and_hears(page, others):
    expect(tiles(page).locator("video")).to_have_count(others + 1, timeout=JOINING_MS)
    fields = "framesDecoded", "totalAudioEnergy"
    until(
        page, lambda: all(page.evaluate(RECEIVING, field) == others for field in fields), JOINING_MS
    )


def test_two_people_see_and_hear_each_other_after_the_warning(visit, cluster):
    wallets = funded_many(cluster.layout, 2, {"USD": 100})
    ann, bob = (enter(visit, wallet) for wallet in wallets)
    address_to(ann, wallets[1].address)
    say(ann, "shall we talk?")
    press(bob, "Accept")

    ann.evaluate("isDenied = true")
    press(ann, "Call", "Start video call")
    expect(ann.get_by_role("dialog")).to_contain_text("may not use your microphone")
    ann.evaluate("isDenied = false")
    press(ann, "Start video call")
    press(bob, "Answer")
    expect(bob.get_by_role("dialog")).to_contain_text("can see your IP address")
    assert bob.evaluate("connections.length + tracks.length") == 0
    press(bob, "Join with video")
    for page in (ann, bob):
        sees_and_hears(page, 1)
    assert ann.evaluate("connections[0].getConfiguration().iceServers") == []

    press(ann, "Mute", "Stop camera")
    expect(tiles(bob).last).to_contain_text("muted")
    expect(tiles(bob).last.locator("video")).to_have_count(0)
    assert ann.evaluate(DEVICES) == []
    assert serious_faults(bob) == []
    ann.get_by_role("link", name="Explorer", exact=True).click()
    press(ann, "Start camera")
    expect(tiles(bob).last.locator("video")).to_have_js_property("readyState", 4)

    press(ann, "Leave call")
    expect(tiles(bob)).to_have_count(1)
    assert ann.evaluate(DEVICES) == []
    bob.reload()
    show_direct(bob)
    open_talk(bob, "@")
    say(bob, "thanks")
    expect(words(bob)).to_have_text(["shall we talk?", "thanks"])
    expect(button(bob, "Answer")).to_have_count(0)


def test_a_group_call_needs_a_subscription_and_drops_a_removed_member(visit, cluster, tmp_path):
    founder, *wallets = funded_many(cluster.layout, 1 + CALLERS, {"USD": 100, "XOM": 100})
    ann, bob, *others = pages = [enter(visit, wallet) for wallet in wallets]
    with Trader.connect(cluster.state.nodes[0].api, Wallet.from_hex(founder.secret)) as trader:
        trader.wait_executed(trader.authorize().id)
        with trader.private(tmp_path / "rooms") as private:
            desk = private.found("desk")
            for page, wallet in zip(pages, wallets, strict=True):
                private.invite(desk, wallet.address)
                press(page, "Accept")
            press(ann, "Call", "Start video call")
            press(bob, "Join call", "Join with video")
            press(others[0], "Join call")
            dialog = others[0].get_by_role("dialog")
            expect(dialog.get_by_text("In the call")).to_contain_text(",")
            press(dialog, "Join with video")
            expect(dialog).to_contain_text("needs the subscription “Group video”")
            press(dialog, "Close")

            press(ann, "Larger calls")
            plan = ann.get_by_role("row", name="Group video")
            press(plan, re.compile("^Buy"))
            expect(plan).to_contain_text("Yours until")
            assert serious_faults(ann) == []
            press(ann.get_by_role("dialog"), "Close")
            for present, page in enumerate(others, 2):
                press(page, "Join call", "Join with video")
                sees_and_hears(page, present)
            for page in pages:
                sees_and_hears(page, len(pages) - 1)

            private.remove(desk, wallets[1].address)
            expect(tiles(bob)).to_have_count(1)
            sees_and_hears(ann, len(pages) - 2)
            say(ann, "that was all")
            heard(ann, private, desk, "that was all")
            assert len(private.history(desk)) == 1
