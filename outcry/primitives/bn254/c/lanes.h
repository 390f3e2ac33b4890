/* LANES coordinates that are computed side by side: fp_lanes and fp2_lanes.

   Both have load, store, negate_some, add, sub, mul and square, for use between lanes_begin and
   lanes_end. A product comes out divided by 4^LANES_SHIFT. Sums are not reduced, so only a few may
   lie between two products; see quad.h. In the plain kernel there is one lane: a coordinate. */
#pragma once

#include "field.h"

#ifdef KERNEL_FAST
#include "lanes_avx2.h"
#else

enum { LANES = 1, LANES_SHIFT = 0 };

INLINE unsigned lanes_begin(void) { return 0; }
INLINE void lanes_end(unsigned begun) { (void)begun; }

#define ONE_LANE(T)                                                                               \
    typedef T T##_lanes;                                                                          \
    INLINE void T##_lanes_load(T *r, const void *const *from, size_t offset) {                    \
        *r = *(const T *)((const u8 *)from[0] + offset);                                          \
    }                                                                                             \
    INLINE void T##_lanes_store(void *const *to, size_t offset, const T *a) {                     \
        *(T *)((u8 *)to[0] + offset) = *a;                                                        \
    }                                                                                             \
    INLINE void T##_lanes_negate_some(T *r, const u64 *marks) {                                   \
        if (marks[0] & 1) T##_negate(r, r);                                                       \
    }                                                                                             \
    INLINE void T##_lanes_add(T *r, const T *a, const T *b) { T##_add(r, a, b); }                 \
    INLINE void T##_lanes_sub(T *r, const T *a, const T *b) { T##_sub(r, a, b); }                 \
    INLINE void T##_lanes_mul(T *r, const T *a, const T *b) { T##_mul(r, a, b); }                 \
    INLINE void T##_lanes_square(T *r, const T *a) { T##_square(r, a); }

ONE_LANE(fp)
ONE_LANE(fp2)
#endif
