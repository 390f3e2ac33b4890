# pragma version 0.4.3
"""
@title A feed with the views of Chainlink's proxies and aggregators, which anybody can set
"""

aggregator: public(address)
decimals: public(uint8)
minAnswer: public(int256)
maxAnswer: public(int256)
answer: int256
time: uint256


@deploy
def __init__(places: uint8, answer: int256):
    self.aggregator = self
    self.decimals = places
    self.minAnswer = answer // 10
    self.maxAnswer = answer * 10
    self.answer = answer
    self.time = block.timestamp


@external
def update(answer: int256, time: uint256):
    self.answer = answer
    self.time = time


@external
def upgrade(successor: address):
    self.aggregator = successor


@external
@view
def latestRoundData() -> (uint80, int256, uint256, uint256, uint80):
    return 1, self.answer, self.time, self.time, 1
