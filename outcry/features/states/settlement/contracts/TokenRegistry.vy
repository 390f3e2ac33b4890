# pragma version 0.4.3
# pragma evm-version prague
"""
@title The tokens of all proven states, and the share of their fees that is burnt
@license Apache-2.0
@notice It has no owner and no upgrade. An id stands for a contract with a scale, so a useless scale
    keeps nobody from registering a good one. A tier belongs to the contract.
@dev The tiers' rates and price are those of Loopring 2.
"""

from ethereum.ercs import IERC20

import assets

struct Token:
    contract: address
    scale: uint256

struct Upgrade:
    tier: uint256
    until: uint256

event TokenRegistered:
    contract: indexed(address)
    id: uint256
    scale: uint256

event TierUpgraded:
    contract: indexed(address)
    tier: uint256

TIERS: constant(uint256) = 4
BURN_PPM: constant(uint256[TIERS]) = [25_000, 150_000, 300_000, 500_000]  # from tier 1 on
UPGRADE_S: constant(uint256) = 365 * 86_400
FOR_EVER: constant(uint256) = max_value(uint256)
DIGITS_MAX: constant(uint256) = 36  # of a scale, so that no amount overflows

FACTORY: public(immutable(address))
TOKEN_FEE: public(immutable(uint256))
_STAKE_TOKEN: immutable(address)

count: public(uint256)
token: public(HashMap[uint256, Token])  # by id, from 1
ids: public(HashMap[address, HashMap[uint256, uint256]])  # by contract and scale
upgrades: public(HashMap[address, Upgrade])


@deploy
def __init__(stake_token: address, token_fee: uint256):
    FACTORY = msg.sender
    TOKEN_FEE = token_fee
    _STAKE_TOKEN = stake_token
    self.upgrades[stake_token] = Upgrade(tier=1, until=FOR_EVER)
    self.upgrades[assets.COIN] = Upgrade(tier=3, until=FOR_EVER)


@external
@nonreentrant
def register(contract: address, digits: uint256):
    """
    @notice Register a token with a scale of 10 to the `digits`, for a burnt `TOKEN_FEE`.
    """
    assert contract == assets.COIN or contract.is_contract, "token is no contract"
    assert digits <= DIGITS_MAX, "scale too large"
    scale: uint256 = 10**digits
    assert self.ids[contract][scale] == 0, "token has an id"
    self.count += 1
    self.ids[contract][scale] = self.count
    self.token[self.count] = Token(contract=contract, scale=scale)
    log TokenRegistered(contract=contract, id=self.count, scale=scale)
    assets.take(_STAKE_TOKEN, msg.sender, assets.BURNT, TOKEN_FEE)


@external
@nonreentrant
def upgrade(contract: address, tier: uint256):
    """
    @notice Give a token the next better `tier` for a year, for a burnt `upgrade_fee`.
    """
    assert self.upgrades[contract].until != FOR_EVER, "tier is fixed"
    assert tier != 0, "no better tier"
    assert tier + 1 == self._tier(contract), "not the next tier"
    self.upgrades[contract] = Upgrade(tier=tier, until=block.timestamp + UPGRADE_S)
    log TierUpgraded(contract=contract, tier=tier)
    assets.take(_STAKE_TOKEN, msg.sender, assets.BURNT, self._upgrade_fee())


@external
@view
def upgrade_fee() -> uint256:
    return self._upgrade_fee()


@external
@view
def tier(contract: address) -> uint256:
    return self._tier(contract)


@external
@view
def burn_ppm(id: uint256) -> uint256:
    """
    @dev It calls no token, so none can hold up a commit.
    """
    return BURN_PPM[self._tier(self.token[id].contract) - 1]


@internal
@view
def _tier(contract: address) -> uint256:
    bought: Upgrade = self.upgrades[contract]
    return bought.tier if block.timestamp < bought.until else TIERS


@internal
@view
def _upgrade_fee() -> uint256:
    stake: IERC20 = IERC20(_STAKE_TOKEN)
    return (staticcall stake.totalSupply() - staticcall stake.balanceOf(assets.BURNT)) // 1_000
