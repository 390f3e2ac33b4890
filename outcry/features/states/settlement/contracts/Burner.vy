# pragma version 0.4.3
# pragma evm-version prague
"""
@title Dutch auctions of fees, for stake tokens that are burnt
@license Apache-2.0
@notice It has no owner and no upgrade. A price begins at all stake tokens that exist, and halves
    each hour. The lot is fixed at the start, so nothing is sold at a price before it has been on
    offer at all higher ones.
"""

from ethereum.ercs import IERC20

import assets

struct Auction:
    lot: uint256
    first_price: uint256
    since: uint256

event AuctionStarted:
    token: indexed(address)
    lot: uint256

event LotSold:
    token: indexed(address)
    lot: uint256
    price: uint256

HALVING_S: constant(uint256) = 3_600

_STAKE_TOKEN: immutable(address)

auctions: public(HashMap[address, Auction])


@deploy
def __init__(stake_token: address):
    _STAKE_TOKEN = stake_token


@external
@payable
def __default__():
    pass


@external
@nonreentrant
def start(token: address):
    """
    @notice Offer all that the burner has of a token. Stake tokens are burnt at once.
    """
    assert self._price(token) == 0, "auction running"
    lot: uint256 = self.balance
    if token != assets.COIN:
        lot = staticcall IERC20(token).balanceOf(self)
    assert lot != 0, "nothing to auction"
    if token == _STAKE_TOKEN:
        assets.pay(token, assets.BURNT, lot)
        return
    supply: uint256 = staticcall IERC20(_STAKE_TOKEN).totalSupply()
    self.auctions[token] = Auction(lot=lot, first_price=min(supply, 2**192), since=block.timestamp)
    log AuctionStarted(token=token, lot=lot)


@external
@nonreentrant
def buy(token: address, lot: uint256, price_max: uint256):
    price: uint256 = self._price(token)
    assert price != 0, "no auction"
    assert lot == self.auctions[token].lot, "other lot"
    assert price <= price_max, "price above limit"
    self.auctions[token] = empty(Auction)
    log LotSold(token=token, lot=lot, price=price)
    assets.take(_STAKE_TOKEN, msg.sender, assets.BURNT, price)
    assets.pay(token, msg.sender, lot)


@external
@view
def price(token: address) -> uint256:
    """
    @return That of the whole lot. At 0 the auction is over, and can be started again.
    """
    return self._price(token)


@internal
@view
def _price(token: address) -> uint256:
    age: uint256 = block.timestamp - self.auctions[token].since
    upper: uint256 = self.auctions[token].first_price >> age // HALVING_S
    return upper - upper * (age % HALVING_S) // (2 * HALVING_S)
