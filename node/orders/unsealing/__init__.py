"""The decryption of sealed envelopes with the validators' shares, once their place is fixed."""
