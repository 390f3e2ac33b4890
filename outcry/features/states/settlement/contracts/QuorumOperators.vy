# pragma version 0.4.3
# pragma evm-version prague
"""
@title The validators of a vault as the operator of one proven state
@license Apache-2.0
@notice It has no owner and no upgrade. It is also the state's owner and fee account, so no key has
    their powers. Anybody can send any call but `admits`.
"""

from ethereum.ercs import IERC20

import assets
import bls
import quorum

struct Terms:
    owner: address
    operators: address
    bond: uint256
    fee_max: uint256

struct Token:
    contract: address
    scale: uint256

interface Registry:
    def ids(contract: address, scale: uint256) -> uint256: view

interface States:
    def BLOCKS() -> address: view
    def BURNER() -> address: view
    def REGISTRY() -> address: view
    def STAKE_TOKEN() -> address: view
    def STATE_FEE() -> uint256: view
    def register_state(terms: Terms, fee_account: address) -> uint256: nonpayable
    def set_fee(state: uint256, fee: uint256): nonpayable
    def list_token(state: uint256, id: uint256): nonpayable
    def pay_inbox_fees(fee_account: address): nonpayable
    def close(state: uint256): nonpayable

interface Vault:
    def last_rollup() -> bytes32[7]: view
    def stopped() -> bool: view
    def tokens() -> DynArray[address, 16]: view
    def scales() -> DynArray[uint256, 16]: view
    def token(id: uint256) -> Token: view  # the first vault lacks it
    def deposit(token: uint256, units: uint256, account: address): payable

# It stands in place of a rollup block's number, and no vault ever counts that far.
COMMIT_DOMAIN: constant(bytes32) = keccak256("outcry/states/commit/1")
SIGNERS_HASH_AT: constant(uint256) = 5  # in `last_rollup`
SIGNERS_MAX: constant(uint256) = 64
TABLE_BYTES_MAX: constant(uint256) = SIGNERS_MAX * quorum.SIGNER_BYTES
NO_STATE: constant(uint256) = max_value(uint256)

CREATED: public(immutable(uint256))
_STATES: immutable(States)
_BLOCKS: immutable(address)
_VAULT: immutable(Vault)
_PROVERS: immutable(address)
_BOND: immutable(uint256)
_INBOX_FEE: immutable(uint256)

state: public(uint256)
commits: public(bytes32)  # their running hash, with those that were reverted
signers: public(Bytes[TABLE_BYTES_MAX])  # five are too many for a credential
_listed: DynArray[uint256, 256]


@deploy
def __init__(states: States, vault: Vault, provers: address, bond: uint256, inbox_fee: uint256):
    """
    @param provers The account in the vault that gets the state's fees.
    """
    CREATED = block.number
    _STATES = states
    _BLOCKS = staticcall states.BLOCKS()
    _VAULT = vault
    _PROVERS = provers
    _BOND = bond
    _INBOX_FEE = inbox_fee
    self.state = NO_STATE


# ---- as the operator -----------------------------------------------------------------------------


@external
def admits(state: uint256, sender: address, hash: bytes32, credential: Bytes[1_024]) -> bool:
    """
    @notice Admit a commit, if those who sign the vault's next rollup block have signed it.
    @param credential A word with a bit for each absent signer, then the others' signature.
    @dev The sender is not signed: a stranger could only commit the same block, with its own bond.
    """
    assert msg.sender == _BLOCKS, "caller is not the blocks"
    assert state == self.state, "not the quorum's state"
    assert not staticcall _VAULT.stopped(), "vault stopped"
    content: bytes32 = keccak256(abi_encode(state, self.commits, hash))
    absent: uint256 = extract32(credential, 0, output_type=uint256)
    signature: Bytes[256] = slice(credential, 32, 256)
    digest: bytes32 = keccak256(
        abi_encode(quorum.ROLLUP_DOMAIN, chain.id, self, COMMIT_DOMAIN, content)
    )
    assert bls.is_signed(digest, self._quorum_key(absent), signature), "bad signature"
    self.commits = content
    return True


@external
def set_signers(signers: Bytes[TABLE_BYTES_MAX]):
    """
    @notice Store the keys and powers of which the vault has only the hash.
    """
    assert keccak256(signers) == self._signers_hash(), "not the vault's signers"
    self.signers = signers


@internal
@view
def _quorum_key(absent: uint256) -> Bytes[128]:
    """
    @return The sum of the other signers' keys. `quorum.check` would take only 32 signers.
    """
    signers: Bytes[TABLE_BYTES_MAX] = self.signers
    assert keccak256(signers) == self._signers_hash(), "signers outdated"
    key: Bytes[128] = b""
    signed: uint256 = 0
    total: uint256 = 0
    for i: uint256 in range(len(signers) // quorum.SIGNER_BYTES, bound=SIGNERS_MAX):
        power: uint256 = extract32(signers, i * quorum.SIGNER_BYTES + 128, output_type=uint256)
        total += power
        if (absent >> i) & 1 == 0:
            signed += power
            one: Bytes[128] = slice(signers, i * quorum.SIGNER_BYTES, 128)
            key = one if len(key) == 0 else bls.sum_of_keys(key, one)
    assert 3 * signed > 2 * total, "too little power"
    return key


@internal
@view
def _signers_hash() -> bytes32:
    """
    @dev The rollup block need not be final. Its signers could already sign commits, and
        waiting would leave the state to former validators for as long as an alarm lasts.
    """
    return (staticcall _VAULT.last_rollup())[SIGNERS_HASH_AT]


# ---- as the owner --------------------------------------------------------------------------------


@external
@nonreentrant
def register():
    """
    @notice Begin the state, for the caller's `STATE_FEE`. Its inbox fee never changes.
    """
    assert self.state == NO_STATE, "state registered"
    stake: address = staticcall _STATES.STAKE_TOKEN()
    fee: uint256 = staticcall _STATES.STATE_FEE()
    assets.take(stake, msg.sender, self, fee)
    extcall IERC20(stake).approve(_STATES.address, fee, default_return_value=True)
    terms: Terms = Terms(owner=self, operators=self, bond=_BOND, fee_max=_INBOX_FEE)
    self.state = extcall _STATES.register_state(terms, self)
    extcall _STATES.set_fee(self.state, _INBOX_FEE)


@external
def list_token(id: uint256):
    """
    @notice List a token of the vault, which the registry must have with the vault's scale.
    @dev A fund's shares are a token only to the vault. No resolution could name them, nor any token
        after them. Their contract refuses this question, and the coin's address refuses none.
    """
    token: Token = self._token(id)
    asked: Bytes[68] = abi_encode(self, self, method_id=method_id("allowance(address,address)"))
    answers: bool = raw_call(token.contract, asked, is_static_call=True, revert_on_failure=False)
    assert answers, "token has no allowances"
    registry: Registry = Registry(staticcall _STATES.REGISTRY())
    extcall _STATES.list_token(self.state, staticcall registry.ids(token.contract, token.scale))
    self._listed.append(id)


@external
@view
def tokens() -> DynArray[uint256, 256]:
    """
    @return The vault's id of each token of the state.
    """
    return self._listed


@external
def close():
    """
    @notice Close the state because the vault has stopped, so that exits need not wait for a day.
    """
    assert staticcall _VAULT.stopped(), "vault not stopped"
    extcall _STATES.close(self.state)


@internal
@view
def _token(id: uint256) -> Token:
    first: DynArray[address, 16] = staticcall _VAULT.tokens()
    if id < len(first):
        return Token(contract=first[id], scale=(staticcall _VAULT.scales())[id])
    return staticcall _VAULT.token(id)


# ---- as the fee account --------------------------------------------------------------------------


@external
@payable
def __default__():
    assert len(msg.data) == 0, "unknown call"


@external
@nonreentrant
def forward(id: uint256):
    """
    @notice Deposit all whole units of a token of the vault for the provers.
    """
    token: Token = self._token(id)
    if token.contract == assets.COIN:
        extcall _STATES.pay_inbox_fees(self)
        units: uint256 = self.balance // token.scale
        extcall _VAULT.deposit(id, units, _PROVERS, value=units * token.scale)
    else:
        erc20: IERC20 = IERC20(token.contract)
        units: uint256 = staticcall erc20.balanceOf(self) // token.scale
        extcall erc20.approve(_VAULT.address, units * token.scale, default_return_value=True)
        extcall _VAULT.deposit(id, units, _PROVERS)


@external
@nonreentrant
def burn_coin():
    """
    @notice Give the inbox fees to the burner, if the vault does not take the coin.
    @dev No later token is the coin.
    """
    assert assets.COIN not in staticcall _VAULT.tokens(), "coin is the provers'"
    extcall _STATES.pay_inbox_fees(self)
    assets.pay(assets.COIN, staticcall _STATES.BURNER(), self.balance)
