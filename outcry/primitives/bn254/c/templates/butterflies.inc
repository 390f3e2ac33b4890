/* A template, see curve.h. */

/* Writes first[i] + second[i] for all i, and behind them first[i] - second[i]. Points are as the
   EVM has them; returns whether all were on the curve. */
EXPORT int G(butterflies)(u8 *result, const u8 *first, const u8 *second, size_t count) {
    const size_t point_bytes = sizeof(G(point));
    G(jacobian) *sums = allocate(2 * count, sizeof *sums);
    G(point) *points = allocate(2 * count, sizeof *points);
    bool on_curve = true;
    for (size_t i = 0; i < count; i++) {
        G(point) p, q;
        on_curve &= G(read)(&p, first + i * point_bytes) & G(read)(&q, second + i * point_bytes);
        G(from_point)(&sums[i], &p);
        G(negate)(&q, &q);
        G(add_point)(&sums[count + i], &sums[i], &q);
        G(negate)(&q, &q);
        G(add_point)(&sums[i], &sums[i], &q);
    }
    G(to_points)(points, sums, 2 * count);
    for (size_t i = 0; i < 2 * count; i++) G(write)(result + i * point_bytes, &points[i]);
    free(points);
    free(sums);
    return on_curve;
}
