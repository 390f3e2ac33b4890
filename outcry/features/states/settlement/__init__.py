"""The contracts of proven states, from Python. Everything is synchronous: run it in a thread.

    with StatesChain.connect([url], address, key) as chain:     # verifies the code
        state = StateContract(chain, 1)
        chain.send(state.open(account_key(public), token=0, units=500), once=folder / "open.json")
        history = StateFollower(state).sync()

connection  endpoints, contracts by their ABI, and transactions that happen once
deployment  deploying and verifying
chain       what all states share: registries and burner
state       reads and calls of one state
quorum      a state that a vault's validators operate
deadlines   the two steps against an overdue block or inbox entry
upkeep      proofs, reverts and payouts, which anybody can send
messages    what owners sign
history     a state as its logs give it
follower    reads and checks those logs
"""
