"""The formats of IPFS: content identifiers, codecs and files."""
