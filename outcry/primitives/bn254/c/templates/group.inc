/* What a group offers to the rest of the kernel: a template, see curve.h.

   Every operation is right for all points of the curve: equal ones, opposite ones, infinity. A
   result may be written over an argument. Bytes that are all 0 are infinity, in both forms. */

/* No point of either curve has y = 0, so that stands for infinity. */
typedef struct {
    FIELD x, y;
} G(point);

/* The point (x / z^2, y / z^3), or infinity if z = 0. Sums need no inversion in this form. */
typedef struct {
    FIELD x, y, z;
} G(jacobian);

INLINE bool G(is_infinity)(const G(point) *p) { return F(is_zero)(&p->y); }

INLINE void G(negate)(G(point) *r, const G(point) *p) {
    r->x = p->x;
    F(negate)(&r->y, &p->y);
}

/* x^3 + b: what y^2 is if x is on the curve. */
void G(y_squared)(FIELD *r, const FIELD *x);

/* Reads as the EVM does, and returns whether that is a point of the curve or infinity. In G2 that
   does not show that the point is in the group. */
bool G(read)(G(point) *r, const u8 *bytes);
void G(write)(u8 *bytes, const G(point) *p);

void G(from_point)(G(jacobian) *r, const G(point) *p);
void G(to_point)(G(point) *r, const G(jacobian) *p);
void G(to_points)(G(point) *r, const G(jacobian) *p, size_t count); /* with one inversion */

void G(double)(G(jacobian) *r, const G(jacobian) *p);
void G(add)(G(jacobian) *r, const G(jacobian) *p, const G(jacobian) *q);
void G(add_point)(G(jacobian) *r, const G(jacobian) *p, const G(point) *q);

/* By any number, which is not reduced: so this can show the order of a point. */
void G(multiply)(G(jacobian) *r, const G(point) *p, const u256 *times);

/* points[i] *= scalars[i], several times as fast as one by one. The points must be in the group,
   and the scalars below its order. */
void G(multiply_each)(G(point) *points, const u256 *scalars, size_t count);
