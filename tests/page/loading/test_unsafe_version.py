"""The page warns of a protocol version with a known theft."""

from playwright.sync_api import expect

from outcry.primitives.protocol_versions import KNOWN_FAULTS
from outcry.testing import local_node


def test_the_page_warns_even_if_the_node_knows_no_fault(visit, monkeypatch):
    monkeypatch.setattr("outcry.node.telemetry.status.known_faults", lambda _: [])
    safe = visit()
    expect(safe.get_by_role("banner")).to_contain_text("Live")
    with local_node(version=5, realtime=True) as node:
        page = visit(url=node.url)
        expect(page.locator(".fault-warning")).to_contain_text(KNOWN_FAULTS[0].effect)
        page.close()
    expect(safe.locator(".fault-warning")).to_have_count(0)
