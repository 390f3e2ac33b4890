"""The Portfolio page asks sparingly for what needs history."""

WITHOUT_LONG_TIMERS = """() => {
    const set = setTimeout;
    window.setTimeout = (work, ms) => (ms >= 60000 ? 0 : set(work, ms));
}"""


def test_risk_and_pnl_are_read_again_only_when_the_amounts_change(node, sign_in):
    def counts():
        costly = [url for url in asked if "pnl_days=0" not in url]
        return [sum(path in url for url in costly) for path in ("/risk", "/holdings")]

    def wait_for_polls(count):
        for _ in range(count):
            page.wait_for_event("request", lambda request: "pnl_days=0" in request.url)

    page, asked = sign_in(), []
    page.on("request", lambda request: asked.append(request.url))
    page.evaluate(WITHOUT_LONG_TIMERS)
    page.evaluate("location.hash = '#/portfolio'")
    wait_for_polls(3)
    assert counts() == [1, 1]
    with page.expect_request(lambda request: "/risk" in request.url):
        node.deposit(page.wallet.address, USD=1)
    wait_for_polls(1)
    assert counts() == [2, 2]
