/* LANES coordinates that are computed side by side; in plain C that is one. */
#pragma once

#include "field.h"

enum { LANES = 1 };
typedef fp fp_lanes;
typedef fp2 fp2_lanes;
INLINE unsigned lanes_begin(void) { return 0; }
INLINE void lanes_end(unsigned before) { (void)before; }
#define ONE_LANE(FIELD)                                                                           \
    INLINE void FIELD##_lanes_load(FIELD *r, const FIELD *const from[LANES]) { *r = *from[0]; }   \
    INLINE void FIELD##_lanes_store(FIELD *const to[LANES], const FIELD *a) { *to[0] = *a; }      \
    INLINE void FIELD##_lanes_negate_some(FIELD *r, const u64 which[LANES]) {                     \
        if (which[0] & 1) FIELD##_negate(r, r);                                                   \
    }
ONE_LANE(fp)
ONE_LANE(fp2)
#define fp_lanes_add fp_add
#define fp_lanes_sub fp_sub
#define fp_lanes_mul fp_mul
#define fp_lanes_square fp_square
#define fp2_lanes_add fp2_add
#define fp2_lanes_sub fp2_sub
#define fp2_lanes_mul fp2_mul
#define fp2_lanes_square fp2_square
