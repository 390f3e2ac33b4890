"""What validators push for execution shares one socket with the final blocks."""

from collections import Counter
from types import SimpleNamespace

import pytest

from outcry.node.agreement.dispatch import Frames
from outcry.node.ipc.channel import UNSENT_BYTES_MAX
from outcry.node.ipc.encoding import encode
from outcry.node.sync.wire import NodeKind


@pytest.mark.parametrize(("size", "count"), [(60_000, 100), (0, 10_000)])
async def test_a_flood_of_one_validator_does_not_fill_the_socket_to_execution(
    size,
    count,
    mock_clock,  # noqa: ARG001
):
    crossed = []
    execution = SimpleNamespace(received=lambda *message: crossed.append(message))
    frames, driver = Frames(None, None, None, execution), SimpleNamespace(step=lambda: None)
    talk, signature = (NodeKind.TALK, bytes(size)), (NodeKind.SNAPSHOT_SIGNATURE, bytes(100))
    frames._dispatch(SimpleNamespace(validator=1, messages=[talk] * count + [signature]), driver)
    frames._dispatch(SimpleNamespace(validator=2, messages=[talk]), driver)
    counts = Counter((sender, kind) for kind, _, sender in crossed)
    assert 0 < counts.pop((1, NodeKind.TALK)) < count // 2
    assert counts == {(1, NodeKind.SNAPSHOT_SIGNATURE): 1, (2, NodeKind.TALK): 1}
    assert sum(len(encode(message)) for message in crossed) < UNSENT_BYTES_MAX // 2
