"""The check of `outcry doctor` that a validator has an address for each pending feed."""

from collections.abc import Iterator

import httpx
import msgspec

from outcry.answers.parameters import ROWS_MAX
from outcry.cli.doctor.checks import RPC_TIMEOUT_S, own_url
from outcry.cli.doctor.findings import Finding, blamed, ok, warn
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.feeds.rules.feature import REPORTED_FEEDS_ITEMS_MAX
from outcry.features.feeds.service.settings import FeedsSection
from outcry.features.feeds.service.sources import sources_of
from outcry.features.feeds.types.queries import FEEDS
from outcry.features.feeds.types.responses import FeedList, FeedView
from outcry.node.config import Config
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.faults import LocalFault
from outcry.primitives.text.wording import listed, quoted


def check_feeds(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """Check the settings, and compare them with the running node's feeds. No source is asked."""
    if genesis is None:
        return
    try:
        sources = sources_of(config, genesis.exchange.chain_id)
    except LocalFault as fault:
        yield blamed("feeds", fault)
        return
    if "sports" in sources and not config.section(FeedsSection).contact:
        yield warn("feeds", "OpenLigaDB asks its clients for a contact", "set [feeds] contact")
    url = own_url(config)
    pending = _pending(url) if url and config.node.role == "validator" else []
    missing = sorted({feed.kind for feed in pending} - sources.keys())
    for kind in missing:
        numbers = listed([str(feed.feed) for feed in pending if feed.kind == kind])
        what = f"the kind {quoted(kind)} has no address, so these feeds get no report: {numbers}"
        yield warn("feeds", what, "add it to [feeds.sources], and restart the node")
    if pending and not missing:
        yield ok("feeds", "each pending feed has a source (see outcry feed check)")


def _pending(url: str) -> list[FeedView]:
    """The feeds that wait for reports; none if the node does not tell."""
    feeds: list[FeedView] = []
    query = {"state": "pending", "averages": "false", "limit": str(ROWS_MAX)}
    try:
        with httpx.Client(base_url=url, timeout=RPC_TIMEOUT_S, trust_env=False) as http:
            for _ in range(0, REPORTED_FEEDS_ITEMS_MAX, ROWS_MAX):
                answer = http.get(FEEDS.path, params=query).content
                feeds += (page := msgspec.json.decode(answer, type=FeedList).feeds)
                if len(page) < ROWS_MAX:
                    break
                query["before"] = str(page[-1].feed)
    except (httpx.HTTPError, httpx.InvalidURL, *UNDECODABLE):
        return []
    return feeds
