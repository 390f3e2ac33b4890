# pragma version 0.4.3
# pragma evm-version prague
"""
@title The emergency exit of a fund's holders
@license Apache-2.0
@notice One instance for a vault is the factory, and a proxy of it is the exit contract of a fund.
    That owns the fund's leaf, so the vault's `exit` pays it. It also is the token of the shares, so
    the pool's `take` credits them here. Then `collect` pays their part. Anyone may send any call.
@dev There is no owner. Only the vault transfers shares, and nobody can deposit them.
"""

from ethereum.ercs import IERC20


struct Token:
    contract: address
    scale: uint256


interface Vault:
    def hidden(token: uint256) -> uint256: view
    def token(id: uint256) -> Token: view


interface Proxy:
    def initialize(fund: uint256): nonpayable


event Collected:
    holder: indexed(address)
    token: uint256
    units: uint256


COIN: constant(address) = empty(address)
SHARES_LIMIT: constant(uint256) = 2**63

vault: public(immutable(Vault))
fund: public(uint256)  # the token of its shares
taken: public(uint256)  # shares that have left their notes
_shares: HashMap[address, uint256]
_paid: HashMap[uint256, uint256]  # units by token, to all holders
_collected: HashMap[address, HashMap[uint256, uint256]]  # of those, by holder and token


@deploy
def __init__(served: address):
    vault = Vault(served)


@external
def deploy(fund: uint256):
    """
    @notice For the factory: create the exit contract of a fund, at the address of its account.
    """
    proxy: address = create_minimal_proxy_to(self, salt=convert(fund, bytes32))
    extcall Proxy(proxy).initialize(fund)


@external
def initialize(fund: uint256):
    """
    @dev `deploy` calls it before anybody else can.
    """
    assert self.fund == 0, "initialized"
    self.fund = fund


@external
@payable
def __default__():
    """
    @notice Take the chain's coin. Any other call fails, above all the vault's `transferFrom`.
    """
    assert len(msg.data) == 0, "no such function"


@external
@view
def balanceOf(holder: address) -> uint256:
    """
    @dev The vault only checks that its balance falls by what it transfers.
    """
    return SHARES_LIMIT - self.taken if holder == vault.address else self._shares[holder]


@external
@nonreentrant
def transfer(holder: address, shares: uint256) -> bool:
    assert msg.sender == vault.address, "not the vault"
    self.taken += shares
    self._shares[holder] += shares
    return True


@external
@nonreentrant
def collect(holder: address, token: uint256):
    """
    @notice Pay a holder what is `owed`.
    """
    kind: Token = staticcall vault.token(token)
    units: uint256 = self._owed(holder, token, kind)
    assert units > 0, "zero units"
    self._collected[holder][token] += units
    self._paid[token] += units
    if kind.contract == COIN:
        raw_call(holder, b"", value=units * kind.scale)
    else:
        assert extcall IERC20(kind.contract).transfer(
            holder, units * kind.scale, default_return_value=True
        ), "transfer refused"
    log Collected(holder=holder, token=token, units=units)


@external
@view
def owed(holder: address, token: uint256) -> uint256:
    """
    @return The holder's part of all units that this contract has got, less what was collected.
    """
    return self._owed(holder, token, staticcall vault.token(token))


@internal
@view
def _owed(holder: address, token: uint256, kind: Token) -> uint256:
    """
    @dev Rounded down once, however often the holder collects.
    """
    if self._shares[holder] == 0:
        return 0
    held: uint256 = self.balance
    if kind.contract != COIN:
        held = staticcall IERC20(kind.contract).balanceOf(self)
    supply: uint256 = staticcall vault.hidden(self.fund) + self.taken
    part: uint256 = (held // kind.scale + self._paid[token]) * self._shares[holder] // supply
    return part - min(part, self._collected[holder][token])
