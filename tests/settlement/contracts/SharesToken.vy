# pragma version 0.4.3
# pragma evm-version prague
# A token whose balances change by themselves: it counts shares, and what one is worth moves.

decimals: public(constant(uint8)) = 6
sharesOf: public(HashMap[address, uint256])
worth: uint256


@deploy
def __init__(amount: uint256):
    self.sharesOf[msg.sender] = amount
    self.worth = 1


@external
@view
def balanceOf(owner: address) -> uint256:
    return self.sharesOf[owner] * self.worth


@external
def rebase(worth: uint256):
    self.worth = worth


@external
def transfer(receiver: address, amount: uint256) -> bool:
    self.sharesOf[msg.sender] -= amount // self.worth
    self.sharesOf[receiver] += amount // self.worth
    return True
