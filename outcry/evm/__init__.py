"""Access to EVM chains over JSON-RPC: endpoints, logs and the sending of transactions.

    outcome = run_steps(failover.call("eth_blockNumber", [], deadline), perform)

The logic here does no I/O. A transport performs its requests: `settlement.endpoints` for web3, and
`client.evm.rpc` for trio. Begin with `evm.failover`, `evm.logs` and `evm.sending`.
"""
