# pragma version 0.4.3
# pragma evm-version prague
"""
@title Tokens of the exchange, taken and paid to the unit
@license Apache-2.0
@dev Amounts are exchange units; a token's scale turns them into its smallest unit. A token whose
    balances are not what follows from a transfer is refused: the vault would owe more than it has.
"""

from ethereum.ercs import IERC20

import disputes

uses: disputes

struct Token:
    contract: address
    scale: uint256

event Registered:
    token: indexed(uint256)
    contract: address
    scale: uint256

COIN: constant(address) = empty(address)
FIRST_TOKENS_MAX: constant(uint256) = 16
TOKENS_MAX: constant(uint256) = 256  # with those that come later; a word has a bit for each
UNITS_LIMIT: constant(uint256) = 2**63
SCALE_MAX: constant(uint256) = 2**128  # times 2^63 units stays far below 2^256

_TOKENS: immutable(DynArray[address, FIRST_TOKENS_MAX])
_SCALES: immutable(DynArray[uint256, FIRST_TOKENS_MAX])
_later: HashMap[uint256, Token]
_named_by: HashMap[uint256, uint256]  # the number of a rollup block; zero if none has


@deploy
def __init__(
    tokens: DynArray[address, FIRST_TOKENS_MAX], scales: DynArray[uint256, FIRST_TOKENS_MAX]
):
    """
    @param tokens The ERC-20 contracts, 1 to 16, each once; a token's id is its position. The zero
        address stands for the chain's own coin.
    @param scales Smallest units per exchange unit, one for each token.
    """
    assert len(tokens) > 0, "no tokens"
    assert len(tokens) == len(scales), "scales differ"
    seen: DynArray[address, FIRST_TOKENS_MAX] = []
    for token: address in tokens:
        assert token not in seen, "token twice"
        seen.append(token)
    for scale: uint256 in scales:
        assert scale > 0, "zero scale"
        assert scale <= SCALE_MAX, "scale too large"
    _TOKENS = tokens
    _SCALES = scales


@internal
def register(token: uint256, told: Token, number: uint256):
    """
    @notice Take a token that rollup block `number` names, from when that is final.
    """
    assert token >= len(_TOKENS) and self._named_by[token] == 0, "registered"
    assert token < TOKENS_MAX, "too many tokens"
    self._later[token] = told
    self._named_by[token] = number
    log Registered(token=token, contract=told.contract, scale=told.scale)


@internal
@view
def known(token: uint256) -> Token:
    if token < len(_TOKENS):
        return Token(contract=_TOKENS[token], scale=_SCALES[token])
    assert self._later[token].scale > 0, "unknown token"
    disputes.check_final(self._named_by[token])
    return self._later[token]


@internal
@payable
def take(payer: address, token: uint256, units: uint256):
    """
    @notice Get `units` from `payer`, who has approved that, or as much of the coin with the call.
    @dev What the exchange could not count is refused: it would be nobody's.
    """
    kind: Token = self.known(token)
    assert units > 0, "zero units"
    assert units < UNITS_LIMIT, "units too large"
    amount: uint256 = units * kind.scale
    assert msg.value == (amount if kind.contract == COIN else 0), "amount differs"
    held: uint256 = self.balance
    if kind.contract != COIN:
        erc20: IERC20 = IERC20(kind.contract)
        held = staticcall erc20.balanceOf(self) + amount
        assert extcall erc20.transferFrom(
            payer, self, amount, default_return_value=True
        ), "transfer refused"
        assert staticcall erc20.balanceOf(self) == held, "amount differs"
    assert held < UNITS_LIMIT * kind.scale, "vault full"


@internal
def permit(token: uint256, units: uint256, expires: uint256, v: uint8, r: bytes32, s: bytes32):
    """
    @notice Bring a token the caller's signature that stands for his approval (ERC-2612).
    @dev Anybody who sees the signature can use it up. What counts is that `take` may follow.
    """
    kind: Token = self.known(token)
    is_new: bool = raw_call(
        kind.contract,
        abi_encode(
            msg.sender,
            self,
            units * kind.scale,
            expires,
            v,
            r,
            s,
            method_id=method_id("permit(address,address,uint256,uint256,uint8,bytes32,bytes32)"),
        ),
        revert_on_failure=False,
    )


@internal
def pay(account: address, token: uint256, units: uint256):
    """
    @dev A token that says it paid and did not, or that takes more than it was told, is refused:
        the first would cost the receiver his money, the second the others theirs.
    """
    kind: Token = self.known(token)
    amount: uint256 = units * kind.scale
    if kind.contract == COIN:
        raw_call(account, b"", value=amount)
        return
    erc20: IERC20 = IERC20(kind.contract)
    before: uint256 = staticcall erc20.balanceOf(self)
    assert extcall erc20.transfer(account, amount, default_return_value=True), "transfer refused"
    assert staticcall erc20.balanceOf(self) == before - amount, "amount differs"


@internal
def share(account: address, token: uint256, units: uint256, fee: uint256):
    """
    @notice Pay `units` to `account`, but for the `fee`, which the caller gets.
    @dev Pays both with one transfer if they are the same.
    """
    part: uint256 = self.bounded(fee, units)
    if part == 0 or account == msg.sender:
        self.pay(account, token, units)
    else:
        self.pay(account, token, units - part)
        self.pay(msg.sender, token, part)


@internal
@pure
def bounded(fee: uint256, units: uint256) -> uint256:
    """
    @dev However a fee came about, it is never more than half.
    """
    return min(fee, units // 2)


@external
@view
def token(id: uint256) -> Token:
    """
    @notice Any token that the vault takes; `tokens` and `scales` are those of its founding.
    """
    return self.known(id)


@external
@view
def tokens() -> DynArray[address, FIRST_TOKENS_MAX]:
    return _TOKENS


@external
@view
def scales() -> DynArray[uint256, FIRST_TOKENS_MAX]:
    return _SCALES
