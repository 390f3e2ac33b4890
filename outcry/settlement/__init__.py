"""The exchange's contracts on an EVM chain: the inbox, rollup blocks, and emergency exits.

    with Deployer(url, dev_key(0)) as deployer:
        deployment = deployer.deploy(signers, [TokenPlan("USD", "Dollar", 6, 100)], guard=guard)
    chain = Chain([url], deployment, key=evm_secret)
    view = await chain.entries_view(from_index=0, limit=100)
    statement = RollupStatement(deployment.chain_id, deployment.vault_bytes, 1, ...)
    receipt = await chain.post_rollup(statement, parts, signers, absent=0, signature=aggregate)

`python -m outcry.settlement.evm` is a chain of its own for development, started by `evm_command`.
What can go wrong is the tree in `settlement.faults`; amounts are exchange units unless said
otherwise.
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # web3 takes a second to import, and not every part needs it
    from outcry.settlement._entry_search import SearchHint as SearchHint
    from outcry.settlement.access.payout_calls import Payouts as Payouts
    from outcry.settlement.chain import Chain as Chain
    from outcry.settlement.chain import ChainStatistics as ChainStatistics
    from outcry.settlement.deploying.deployer import Deployer as Deployer
    from outcry.settlement.deploying.inspection import Inspection as Inspection
    from outcry.settlement.deploying.inspection import inspect as inspect
    from outcry.settlement.deploying.preparation import Gift as Gift
    from outcry.settlement.deploying.preparation import GuardPlan as GuardPlan
    from outcry.settlement.deploying.preparation import Order as Order
    from outcry.settlement.deploying.preparation import Prepared as Prepared
    from outcry.settlement.deploying.preparation import Quote as Quote
    from outcry.settlement.deployment import Deployment as Deployment
    from outcry.settlement.deployment import TokenDeployment as TokenDeployment
    from outcry.settlement.deployment import TokenPlan as TokenPlan
    from outcry.settlement.dev_accounts import dev_key as dev_key
    from outcry.settlement.endpoints import Endpoints as Endpoints
    from outcry.settlement.evm_process import EvmKind as EvmKind
    from outcry.settlement.evm_process import evm_command as evm_command
    from outcry.settlement.evm_process import wait_ready as wait_ready
    from outcry.settlement.exits import Exits as Exits
    from outcry.settlement.exits import Payment as Payment
    from outcry.settlement.exits import Standing as Standing
    from outcry.settlement.exits import read_payment as read_payment
    from outcry.settlement.faults import ChainFault as ChainFault
    from outcry.settlement.faults import TransactionReverted as TransactionReverted
    from outcry.settlement.inbox import ChainEntry as ChainEntry
    from outcry.settlement.inbox import ChainView as ChainView
    from outcry.settlement.publication import PublishedWithdrawal as PublishedWithdrawal
    from outcry.settlement.reading import BlockId as BlockId
    from outcry.settlement.rollups import RollupStatement as RollupStatement
    from outcry.settlement.rollups import Signer as Signer
    from outcry.settlement.rollups import VaultRollup as VaultRollup
    from outcry.settlement.sender import Call as Call
    from outcry.settlement.sender import Receipt as Receipt
    from outcry.settlement.web3signer import Web3Signer as Web3Signer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
