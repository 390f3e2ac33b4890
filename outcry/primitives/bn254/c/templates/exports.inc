/* What curve.py calls: a template, see curve.h.

   Points come and go as the EVM has them; scalars are below the order. All return whether the
   points were on the curve. If not, the result means nothing. */

static bool read_all(G(point) *points, const u8 *bytes, size_t count) {
    for (size_t i = 0; i < count; i++)
        if (!G(read)(&points[i], bytes + i * POINT_BYTES)) return false;
    return true;
}

static void write_all(u8 *bytes, const G(point) *points, size_t count) {
    for (size_t i = 0; i < count; i++) G(write)(bytes + i * POINT_BYTES, &points[i]);
}

static void write_jacobian(u8 *bytes, const G(jacobian) *p) {
    G(point) point;
    G(to_point)(&point, p);
    G(write)(bytes, &point);
}

EXPORT int G(sum)(u8 *result, const u8 *points, size_t count) {
    G(jacobian) sum = {0};
    for (size_t i = 0; i < count; i++) {
        G(point) p;
        if (!G(read)(&p, points + i * POINT_BYTES)) return false;
        G(add_point)(&sum, &sum, &p);
    }
    write_jacobian(result, &sum);
    return true;
}

EXPORT int G(products)(u8 *result, const u8 *points, const u256 *scalars, size_t count) {
    G(point) *products = allocate(count, sizeof *products);
    bool on_curve = read_all(products, points, count);
    if (on_curve) {
        G(multiply_each)(products, scalars, count);
        write_all(result, products, count);
    }
    free(products);
    return on_curve;
}

EXPORT int G(multiples)(u8 *result, const u8 *point, const u256 *scalars, size_t count) {
    G(point) p;
    if (!G(read)(&p, point)) return false;
    G(point) *products = allocate(count, sizeof *products);
    multiply_fixed(products, &p, scalars, count);
    write_all(result, products, count);
    free(products);
    return true;
}

/* A base takes twice the bytes of a point. */
EXPORT int G(prepare)(base *bases, const u8 *points, size_t count) {
    for (size_t i = 0; i < count; i++) {
        if (!G(read)(bases[i], points + i * POINT_BYTES)) return false;
        complete(bases[i]);
    }
    return true;
}

EXPORT int G(share_of_sum)(u8 *result, const base *bases, const u256 *scalars, size_t count,
                           size_t share, size_t shares) {
    G(jacobian) sum;
    sum_share(&sum, bases, scalars, count, share, shares);
    write_jacobian(result, &sum);
    return true;
}
