# pragma version 0.4.3
# pragma evm-version prague
"""
@title Announces payments to stealth addresses (ERC-5564) on a development network
@license Apache-2.0
"""

event Announcement:
    scheme: indexed(uint256)
    stealth: indexed(address)
    caller: indexed(address)
    key: Bytes[65]
    metadata: Bytes[1024]


@external
def announce(scheme: uint256, stealth: address, key: Bytes[65], metadata: Bytes[1024]):
    log Announcement(scheme=scheme, stealth=stealth, caller=msg.sender, key=key, metadata=metadata)
