"""Mistakes in the pool and in what the vault does with an annex; `planted` tries them.

By the tests that should notice them: the name, what stands in the contracts, and what replaces it.
"""

_NOTES = [
    (
        "a pool of a running exchange",
        "    self._check_ended()\n    self._check_annex",
        "    self._check_annex",
    ),
    ("any annex", 'assert root == self.last_rollup.balance_root, "wrong annex"', "pass"),
    ("opened twice", 'assert not self._is_granted, "open already"', "pass"),
    (
        "anybody sets aside",
        'assert msg.sender == pool, "not the pool"\n    assert not',
        "assert not",
    ),
    (
        "anybody releases",
        'assert msg.sender == pool, "not the pool"\n    self.hidden',
        "self.hidden",
    ),
    ("anybody takes approvals", 'assert msg.sender == pool, "not the pool"\n    purse', "purse"),
    ("an allowance that stays", "self.hidden[token] -= units", "pass"),
    (
        "any keys",
        'assert keccak256(concat(transaction, opening)) == self._keys, "wrong keys"',
        "pass",
    ),
    ("gamma is delta", 'assert gamma != delta, "unsound key"', "pass"),
    ("inputs beyond the order", 'assert scalar < ORDER, "no scalar"', "pass"),
    ("any proof", 'assert convert(is_one, uint256) == 1, "wrong proof"', "pass"),
    ("a note twice", "self.is_spent[nullifier] = True", "pass"),
    (
        "the first gap for both",
        "self._check_unused(nullifier, gaps[i])",
        "self._check_unused(notes.nullifiers[0], gaps[0])",
    ),
    ("a gap's lower end", "gap.low < nullifier", "gap.low <= nullifier"),
    ("a gap's upper end", "nullifier < gap.high", "nullifier <= gap.high"),
    ("any gap", "gap.siblings) == self._gaps_root", "gap.siblings) != empty(bytes32)"),
    ("any recipient", "chain.id, self, recipient, fee)", "chain.id, self, msg.sender, fee)"),
    ("nobody as recipient", 'assert recipient != empty(address), "zero account"', "pass"),
    ("a fee on top", "notes.units - fee)", "notes.units)"),
]
_LOANS = [
    ("any loans", 'assert keccak256(abi_encode(loans)) == annex.loans, "wrong loans"', "pass"),
    ("a watcher unlocks", "self._check_position(position, 1,", "self._check_position(position, 0,"),
    ("a position that was changed", "self._check_unused(position.nullifier, gap)", "pass"),
    ("a debt rounded down", "(dividend + divisor - 1) // divisor", "dividend // divisor"),
    (
        "a debt paid twice",
        "        self.is_cleared[position.nullifier] = True\n        due",
        "        due",
    ),
    ("a paid debt is nobody's", "self._give_lenders(self._loans.token, due)", "pass"),
    ("coins for no debt", 'assert msg.value == 0, "amount differs"', "pass"),
    ("a pledge twice", "self._gone[position.nullifier][slot] = position.pledges[slot]", "pass"),
    ("settled at once", 'assert block.timestamp >= self.opened + GRACE_S, "not due"', "pass"),
    ("settled twice", "    self.is_cleared[position.nullifier] = True\n    seized", "    seized"),
    ("seized and unlocked", "self._gone[position.nullifier] = seized", "pass"),
    (
        "seized beyond what is hidden",
        "self._check_left(self._loans.pledged[slot], seized[slot])",
        "pass",
    ),
    ("more seized than pledged", "if worth <= need:", "if worth == 0:"),
    ("notes take the lenders' money", "    self._check_left(token, units)\n", ""),
    (
        "shares without end",
        "        self._reserved[token] += units\n        self._credit",
        "        self._credit",
    ),
    ("any account's shares", "== self._accounts_root,", "!= empty(bytes32),"),
    ("shares twice", "self.is_presented[index] = True", "pass"),
    ("collected twice", "self._collected[lender][token] += units", "pass"),
    ("collected and still reserved", "self._reserved[token] -= units", "pass"),
]
_TOKENS = [
    ("any later token", 'assert running == annex.tokens, "wrong tokens"', "pass"),
    (
        "tokens of any annex",
        "    self._check_annex(annex, accounts_root)\n    running",
        "    running",
    ),
    ("a token replaced", " and self._named_by[token] == 0", ""),
    ("a token without a bit", 'assert token < TOKENS_MAX, "too many tokens"', "pass"),
    ("a token that thieves named", "check_final(self._named_by[token])", "check_final(0)"),
    ("no fees in later tokens", "tokens = max(tokens, one.token + 1)", "tokens = 16"),
]
BY_TESTS = {"pool_notes": _NOTES, "pool_loans": _LOANS, "vault_later_tokens": _TOKENS}
