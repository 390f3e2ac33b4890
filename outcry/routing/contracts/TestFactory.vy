# pragma version 0.4.3
# pragma evm-version prague
"""
@title Makes and finds each `TestPair` of one venue
@license Apache-2.0
"""

import pairs
import TestPair

template: address
fee_bps: uint256
getPair: public(HashMap[address, HashMap[address, address]])


@deploy
def __init__(template: address, fee_bps: uint256):
    self.template = template
    self.fee_bps = fee_bps


@external
def createPair(one: address, other: address) -> address:
    assert one != other and self.getPair[one][other] == empty(address), "not a new pair"
    tokens: address[2] = [one, other] if pairs.is_first(one, other) else [other, one]
    pair: address = create_copy_of(self.template)
    extcall TestPair.__at__(pair).initialize(tokens[0], tokens[1], self.fee_bps)
    self.getPair[one][other] = pair
    self.getPair[other][one] = pair
    return pair
