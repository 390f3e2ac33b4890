"""The page says that it signs nothing for a network that has not upgraded."""

from playwright.sync_api import expect

from outcry.primitives.protocol_versions import PROTOCOL_VERSION


def test_the_page_warns_only_of_an_earlier_version(visit):
    def earlier(route):
        status = route.fetch().json()
        protocol = status["protocol"] | {"version": PROTOCOL_VERSION - 1}
        route.fulfill(json=status | {"protocol": protocol})

    page = visit()
    expect(page.get_by_role("banner")).to_contain_text("Live")
    expect(page.locator(".outdated-warning")).to_have_count(0)
    page.route("**/v1/status*", earlier)
    page.reload()
    expect(page.locator(".outdated-warning")).to_contain_text("trade with release 0.4.0")
    page.unroute_all(behavior="ignoreErrors")
