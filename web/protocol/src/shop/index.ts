// The marketplace's documents, bundles and keys: the same bytes as the Python SDK's.
// Its actions are among the `encoders`, and its queries in `queries.marketplace`.
//
//   const { content } = packBundle({ buyer_key: key.public, address });
//   const note = await storeBundle(api, signer, await sealBundle(content, listing.seller_key));

export * from "./bundles.ts";
export * from "./documents.ts";
export * from "./keys.ts";
export * from "./pictures.ts";
export * from "./sealing.ts";
