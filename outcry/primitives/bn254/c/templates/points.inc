/* Arithmetic on single points: a template, see curve.h.

   The formulas are dbl-2009-l and add-1998-cmo-2 of the Explicit-Formulas Database. */

enum { POINT_BYTES = sizeof(G(point)), MULTIPLY_DIGIT_BITS = 4 };

void G(y_squared)(FIELD *r, const FIELD *x) {
    FIELD cube;
    F(square)(&cube, x);
    F(mul)(&cube, &cube, x);
    F(add)(r, &cube, &CURVE_B);
}

bool G(read)(G(point) *r, const u8 *bytes) {
    if (!(F(read)(&r->x, bytes) & F(read)(&r->y, bytes + POINT_BYTES / 2))) return false;
    if (G(is_infinity)(r)) return F(is_zero)(&r->x);
    FIELD left, right;
    F(square)(&left, &r->y);
    G(y_squared)(&right, &r->x);
    return F(equal)(&left, &right);
}

void G(write)(u8 *bytes, const G(point) *p) {
    F(write)(bytes, &p->x);
    F(write)(bytes + POINT_BYTES / 2, &p->y);
}

void G(from_point)(G(jacobian) *r, const G(point) *p) {
    *r = (G(jacobian)){.x = p->x, .y = p->y};
    if (!G(is_infinity)(p)) F(set_one)(&r->z);
}

static void divide_by_z(G(point) *r, const G(jacobian) *p, const FIELD *inverse) {
    FIELD power;
    F(square)(&power, inverse);
    F(mul)(&r->x, &p->x, &power);
    F(mul)(&power, &power, inverse);
    F(mul)(&r->y, &p->y, &power);
}

void G(to_points)(G(point) *r, const G(jacobian) *p, size_t count) {
    FIELD product, inverse;
    F(set_one)(&product);
    for (size_t i = 0; i < count; i++) {
        r[i].x = product; /* of all z before this one */
        if (!F(is_zero)(&p[i].z)) F(mul)(&product, &product, &p[i].z);
    }
    F(invert)(&product, &product);
    for (size_t i = count; i--;) {
        if (F(is_zero)(&p[i].z)) {
            memset(&r[i], 0, sizeof *r);
            continue;
        }
        F(mul)(&inverse, &product, &r[i].x);
        F(mul)(&product, &product, &p[i].z);
        divide_by_z(&r[i], &p[i], &inverse);
    }
}

void G(to_point)(G(point) *r, const G(jacobian) *p) { G(to_points)(r, p, 1); }

void G(double)(G(jacobian) *r, const G(jacobian) *p) {
    FIELD xx, yy, yyyy, d, slope;
    F(square)(&xx, &p->x);
    F(square)(&yy, &p->y);
    F(double)(&yy, &yy);
    F(mul)(&d, &p->x, &yy);
    F(double)(&d, &d); /* 4 x y^2 */
    F(square)(&yyyy, &yy);
    F(double)(&yyyy, &yyyy); /* 8 y^4 */
    F(double)(&slope, &xx);
    F(add)(&slope, &slope, &xx);

    F(mul)(&r->z, &p->y, &p->z);
    F(double)(&r->z, &r->z);
    F(square)(&r->x, &slope);
    F(sub)(&r->x, &r->x, &d);
    F(sub)(&r->x, &r->x, &d);
    F(sub)(&d, &d, &r->x);
    F(mul)(&d, &d, &slope);
    F(sub)(&r->y, &d, &yyyy);
}

/* The sum of two finite points that have the same z: p, and (x, y, p->z). */
static void add_alike(G(jacobian) *r, const G(jacobian) *p, const FIELD *x, const FIELD *y) {
    FIELD run, rise, square, cube, v;
    F(sub)(&run, x, &p->x);
    F(sub)(&rise, y, &p->y);
    if (F(is_zero)(&run) && F(is_zero)(&rise)) {
        G(double)(r, p);
        return;
    }
    F(square)(&square, &run);
    F(mul)(&cube, &square, &run);
    F(mul)(&v, &square, &p->x);

    F(mul)(&r->z, &p->z, &run); /* 0 for opposite points */
    F(square)(&r->x, &rise);
    F(sub)(&r->x, &r->x, &cube);
    F(sub)(&r->x, &r->x, &v);
    F(sub)(&r->x, &r->x, &v);
    F(sub)(&v, &v, &r->x);
    F(mul)(&v, &v, &rise);
    F(mul)(&cube, &cube, &p->y);
    F(sub)(&r->y, &v, &cube);
}

/* x z^2 and y z^3: the coordinates of the same point if its z is multiplied by this one. */
static void stretch(FIELD *x, FIELD *y, const FIELD *z) {
    FIELD power;
    F(square)(&power, z);
    F(mul)(x, x, &power);
    F(mul)(&power, &power, z);
    F(mul)(y, y, &power);
}

void G(add_point)(G(jacobian) *r, const G(jacobian) *p, const G(point) *q) {
    if (G(is_infinity)(q)) {
        *r = *p;
    } else if (F(is_zero)(&p->z)) {
        G(from_point)(r, q);
    } else {
        G(point) alike = *q;
        stretch(&alike.x, &alike.y, &p->z);
        add_alike(r, p, &alike.x, &alike.y);
    }
}

void G(add)(G(jacobian) *r, const G(jacobian) *p, const G(jacobian) *q) {
    if (F(is_zero)(&q->z)) {
        *r = *p;
    } else if (F(is_zero)(&p->z)) {
        *r = *q;
    } else {
        G(jacobian) first = *p, second = *q;
        stretch(&first.x, &first.y, &q->z);
        stretch(&second.x, &second.y, &p->z);
        F(mul)(&first.z, &p->z, &q->z);
        add_alike(r, &first, &second.x, &second.y);
    }
}

void G(multiply)(G(jacobian) *r, const G(point) *p, const u256 *times) {
    G(jacobian) multiples[1 << MULTIPLY_DIGIT_BITS] = {0}, sum = {0};
    for (int i = 1; i < 1 << MULTIPLY_DIGIT_BITS; i++)
        G(add_point)(&multiples[i], &multiples[i - 1], p);
    for (int bit = 256 - MULTIPLY_DIGIT_BITS; bit >= 0; bit -= MULTIPLY_DIGIT_BITS) {
        for (int i = 0; i < MULTIPLY_DIGIT_BITS && !F(is_zero)(&sum.z); i++) G(double)(&sum, &sum);
        G(add)(&sum, &sum, &multiples[u256_bits(times, bit, MULTIPLY_DIGIT_BITS)]);
    }
    *r = sum;
}
