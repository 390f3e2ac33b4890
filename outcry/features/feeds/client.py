"""Feeds in the SDK: `viewer.feeds` and `trader.feeds`."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple, TypeVar

from outcry.answers.parameters import ROWS_DEFAULT
from outcry.client.faults import ClientFault, NodeMisbehaved
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.features.feeds.types import queries
from outcry.features.feeds.types.actions import MOTION_FEEDS_ITEMS_MAX, AddFeeds, VoidFeeds
from outcry.features.feeds.types.records import FEEDS_ROOT, Feed, FeedState, FeedTerms
from outcry.features.feeds.types.responses import FeedProofView, FeedReportView, FeedView
from outcry.primitives import codec

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission
    from outcry.primitives.validator_set import ValidatorSet

T = TypeVar("T")


class ProvenFeed(NamedTuple):
    """A `feed` in the state that the validators have signed at this `height`."""

    feed: Feed
    height: int


class FeedMotion(NamedTuple):
    """The id of a pending `motion` to add `feeds`, and the share of the power that is for it."""

    motion: str
    feeds: list[FeedTerms]
    support_ppm: int


class FeedsViewer(Namespace):
    """The numbers and choices on which voters agree. Only `proven` verifies a value."""

    async def list(
        self,
        *,
        state: FeedState | None = None,
        averages: bool = True,
        before: int | None = None,
        limit: int = ROWS_DEFAULT,
    ) -> Sequence[FeedView]:
        """Return pending and recent feeds, newest first, with numbers below `before`.

        Set `averages` to False to leave out the averages of indexes.
        """
        page = await self._query(
            queries.FEEDS, state=state, averages=str(averages).lower(), before=before, limit=limit
        )
        return page.feeds

    async def get(self, feed: int) -> FeedView:
        """Return the feed with this number."""
        return await self._query(queries.FEED, feed=feed)

    async def reports(self, feed: int) -> Sequence[FeedReportView]:
        """Return each voter's report on a feed that is still pending."""
        return (await self._query(queries.REPORTS, feed=feed)).reports

    async def proven(self, feed: int) -> ProvenFeed:
        """Return a feed, verified against a state that the validators have signed.

        A node can prove an old state, so rely on the value only if the feed's `state` is "final".
        The nodes are asked in turn until one proves that it has ended. Otherwise you get the
        newest state.

        Errors: `KeysUnproven`; `RefusedByNode` or `NodeMisbehaved` if no node has a valid proof.
        """
        client, proven, faults = self._client, [], list[ClientFault]()
        path, _ = queries.PROOF.request({"feed": feed})
        for endpoint in tuple(client.endpoints):
            try:
                view = await client._nodes.get_from(endpoint, path, FeedProofView)
                found = verified_feed(view, feed, await client.validators_proven(), client.network)
            except ClientFault as fault:
                faults.append(fault)
            except ValueError as error:
                faults.append(NodeMisbehaved(endpoint, f"a false proof of a feed ({error})"))
            else:
                if found.feed.has_ended:
                    return found
                proven.append(found)
        if not proven:
            raise faults[0]
        return max(proven, key=lambda one: one.height)

    async def motions(self) -> Sequence[FeedMotion]:
        """Return the pending motions to add feeds. Pass their `feeds` to `vote_to_add` to agree.

        Errors: `NodeMisbehaved` if the terms of a motion do not match its id.
        """
        found = []
        for view in (await self._client.validators.resolutions()).motions:
            if view.kind == AddFeeds.kind:
                motion = _decoded(AddFeeds, view.record)
                if motion is None or f"0x{motion.name().hex()}" != view.motion:
                    raise NodeMisbehaved(self._client.endpoints[0], "false terms of a motion")
                found.append(FeedMotion(view.motion, motion.feeds, view.support_ppm))
        return found


class FeedsTrader(FeedsViewer, TraderNamespace):
    """An operator's votes on feeds. A motion passes with four fifths of the power."""

    async def vote_to_add(self, terms: Sequence[FeedTerms]) -> "Submission":
        """Vote to add feeds. The other operators must give the same terms in the same order."""
        return await self._client.batch([AddFeeds(list(terms))])

    async def vote_to_void(self, numbers: Sequence[int]) -> "Submission":
        """Vote to void feeds that are not final. Each contract on them then pays one half."""
        return await self._client.batch([self.void_motion(numbers)])

    def void_motion(self, numbers: Sequence[int]) -> VoidFeeds:
        """Build the action of `vote_to_void`, which is the same for any order of the numbers."""
        motion = VoidFeeds(sorted(set(numbers)))
        self._check(motion, f"these feeds are invalid; give 1 to {MOTION_FEEDS_ITEMS_MAX} numbers")
        return motion


def verified_feed(
    view: FeedProofView, number: int, validators: "ValidatorSet", network: bytes
) -> ProvenFeed:
    """The feed of a proof. Errors: ValueError unless these validators have signed it."""
    from outcry.client.envelopes.proofs import is_leaf, signed_counter

    feed = _decoded(Feed, view.record)
    counter = signed_counter(view.state, validators, network, FEEDS_ROOT)
    if feed is None or feed.number != number or counter is None:
        raise ValueError("it is not about this feed")
    if not is_leaf(counter[0], view.index, feed.leaf(network), view.path):
        raise ValueError("the feed is not in that state")
    return ProvenFeed(feed, view.state.proof.height)


def _decoded(shape: type[T], record: str) -> T | None:
    try:
        return codec.decode(shape, bytes.fromhex(record[2:]), bytes_max=len(record))
    except (ValueError, codec.Malformed):
        return None
