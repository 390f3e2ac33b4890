# pragma version 0.4.3
# pragma evm-version prague
"""
@title The two steps in which a missed deadline ends the exchange
@license Apache-2.0
@dev A deadline can pass while the chain stands still. An announcement shows that the chain works
    again, and validators then have a grace period. Without one, no announcement is needed.
"""

import disputes
import inbox
import packed

uses: disputes
uses: inbox
uses: packed

event Announced:
    entry: uint256

NEVER: constant(uint256) = max_value(uint256)

silence_s: public(immutable(uint256))
deadline_s: public(immutable(uint256))
grace_s: public(immutable(uint256))

# The moments of the announcements.
_silences: HashMap[uint256, uint256]  # by the number of the last rollup block
_requests: HashMap[uint256, uint256]  # by entry


@deploy
def __init__(silence: uint256, deadline: uint256, grace: uint256):
    assert silence > 0 and deadline > 0, "zero time"
    silence_s = silence
    deadline_s = deadline
    grace_s = grace


@internal
def announce(entry: uint256, number: uint256, consumed: uint256):
    """
    @param number Of the last rollup block, which has `consumed` so many entries.
    @dev Only the first announcement counts, so nobody can postpone the end by repeating it.
    """
    requested: uint256 = inbox.request_time[entry]
    is_late: bool = requested > 0 and entry >= consumed and block.timestamp > requested + deadline_s
    is_silent: bool = block.timestamp > (packed.commit_moment(number) >> 64) + silence_s
    assert is_late or is_silent, "not due"
    if is_late and self._requests[entry] == 0:
        self._requests[entry] = packed.now()
    if is_silent and self._silences[number] == 0:
        self._silences[number] = packed.now()
    log Announced(entry=entry)


@internal
@view
def grace_end(entry: uint256, number: uint256, consumed: uint256) -> uint256:
    """
    @return `NEVER` without an announcement, or if a rollup block has answered it.
    """
    end: uint256 = NEVER
    request: uint256 = self._requests[entry] if entry >= consumed else 0
    for moment: uint256 in [request, self._silences[number]]:
        if moment != 0:
            end = min(end, disputes.end_of(moment, grace_s))
    return end
