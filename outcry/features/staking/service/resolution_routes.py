"""The route about what the operators of validators vote on."""

from outcry.answers.queries import Nothing
from outcry.exchange.governance.resolutions import Resolutions, Support
from outcry.exchange.types.resolutions import Motion, Move, Moving, OpenPool, Resume
from outcry.features.staking.types import queries
from outcry.features.staking.types.resolution_responses import (
    MotionView,
    MovingView,
    ResolutionsView,
)
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed
from outcry.primitives import codec


def _subject(motion: Motion) -> bytes:
    if isinstance(motion, Resume):
        return motion.height.to_bytes(32, "big")
    if isinstance(motion, OpenPool):
        return motion.terms.keys.digest()
    return motion.network if isinstance(motion, Move) else motion.name()


def _motion_view(support: Support) -> MotionView:
    motion = support.motion
    return MotionView(
        kind=motion.kind,
        motion=hexed(motion.name()),
        subject=hexed(_subject(motion)),
        operators=[hexed(operator) for operator in support.operators],
        support_ppm=support.ppm,
        terms=motion.text(),
        record=hexed(codec.encode(motion)),
    )


def _moving_view(moving: Moving) -> MovingView:
    return MovingView(hexed(moving.network), hexed(moving.vault), moving.node, moving.ends_ms)


async def read_resolutions(call: Call[Nothing, Nothing]) -> ResolutionsView:
    found = call.node.exchange.context.get(Resolutions)
    if found is None:
        return ResolutionsView([], None)
    moving = None if found.moving is None else _moving_view(found.moving)
    return ResolutionsView([_motion_view(support) for support in found.support()], moving)


ROUTES = [Route.of(queries.RESOLUTIONS, read_resolutions)]
