/* Many sums of two points each that share one inversion: a template, see curve.h.

       batch *work = new_batch();
       for (...) add_later(work, &sums[i], plus(&p[i]), plus(&q[i]));
       finish(work);

   Such a sum costs six products, where one in Jacobian form costs eleven; and no sum waits for
   another, so that they run in lanes. A sum may be written at any time until `finish` returns. It
   may replace its own terms, but not those of another sum. */

#define L(name) JOIN(JOIN(FIELD, lanes), name)
typedef JOIN(FIELD, lanes) lanes;

enum { BATCH_PAIRS_MAX = 1024 }; /* more: those that wait are computed first */

/* The address of a point, plus 1 if its negative is meant. */
typedef u64 term;

INLINE term plus(const G(point) *p) { return (uintptr_t)p; }
INLINE term with_sign_of(int sign, const G(point) *p) { return plus(p) | (sign < 0); }
INLINE const G(point) *point_of(term t) { return (const G(point) *)(uintptr_t)(t & ~(term)1); }

INLINE void evaluate(G(point) *r, term t) {
    if (t & 1)
        G(negate)(r, point_of(t));
    else
        *r = *point_of(t);
}

/* The line whose third point on the curve gives a sum: through two points, or touching one. */
typedef enum { CHORD, TANGENT, LINES } line;

typedef struct {
    size_t count;
    term left[BATCH_PAIRS_MAX], right[BATCH_PAIRS_MAX];
    void *sum[BATCH_PAIRS_MAX];
} queue;

typedef struct {
    queue waiting[LINES];
    struct {
        lanes run;    /* the denominator of the line's slope */
        lanes before; /* the product of all earlier runs */
    } steps[BATCH_PAIRS_MAX / LANES];
} batch;

/* To be given back by free(). */
static batch *new_batch(void) {
    batch *work = allocate(1, sizeof *work);
    work->waiting[CHORD].count = work->waiting[TANGENT].count = 0;
    return work;
}

INLINE void load(lanes *r, const term *terms, size_t offset) {
    const void *from[LANES];
    for (int i = 0; i < LANES; i++) from[i] = point_of(terms[i]);
    L(load)(r, from, offset);
}

INLINE void load_x(lanes *r, const term *terms) { load(r, terms, offsetof(G(point), x)); }

INLINE void load_y(lanes *r, const term *terms) {
    load(r, terms, offsetof(G(point), y));
    L(negate_some)(r, terms);
}

/* Each lane, none of which is 0, becomes 2^doublings divided by it. */
static void invert_lanes(lanes *r, int doublings) {
    FIELD values[LANES], inverses[LANES], product;
    void *to[LANES];
    const void *from[LANES];
    for (int i = 0; i < LANES; i++) to[i] = &values[i], from[i] = &inverses[i];
    L(store)(to, 0, r);
    F(set_one)(&product);
    for (int i = 0; i < LANES; i++) {
        inverses[i] = product;
        F(mul)(&product, &product, &values[i]);
    }
    F(invert)(&product, &product);
    while (doublings--) F(double)(&product, &product);
    for (int i = LANES; i--;) {
        F(mul)(&inverses[i], &inverses[i], &product);
        F(mul)(&product, &product, &values[i]);
    }
    L(load)(r, from, 0);
}

INLINE void find_run(lanes *run, line kind, const term *left, const term *right) {
    if (kind == TANGENT) {
        load_y(run, left);
        L(add)(run, run, run);
    } else {
        lanes x;
        load_x(&x, left);
        load_x(run, right);
        L(sub)(run, run, &x);
    }
}

/* Products in lanes come out divided by t^2, where t = 2^LANES_SHIFT. So the slope is made t times
   too large, and its square is right. For that the inverse of the run is too large by t^3, or by
   t^5 if the rise is a product, too. */
INLINE int doublings_for(line kind) { return (kind == TANGENT ? 5 : 3) * LANES_SHIFT; }

/* The sums of LANES pairs from `first` on, given their runs and the inverses of those. */
INLINE void draw(const queue *pairs, size_t first, line kind, const lanes *run,
                 const lanes *inverse) {
    lanes x, y, both_x, rise, slope, new_x, new_y;
    load_x(&x, pairs->left + first);
    load_y(&y, pairs->left + first);
    L(add)(&both_x, &x, &x);
    if (kind == TANGENT) {
        L(square)(&slope, &x);
        L(add)(&rise, &slope, &slope);
        L(add)(&rise, &rise, &slope);
    } else {
        load_y(&rise, pairs->right + first);
        L(sub)(&rise, &rise, &y);
        L(add)(&both_x, &both_x, run);
    }
    L(mul)(&slope, &rise, inverse);
    L(square)(&new_x, &slope);
    L(sub)(&new_x, &new_x, &both_x);
    L(sub)(&new_y, &x, &new_x);
    L(mul)(&new_y, &new_y, &slope);
    for (int i = 0; i < LANES_SHIFT; i++) L(add)(&new_y, &new_y, &new_y);
    L(sub)(&new_y, &new_y, &y);
    L(store)(pairs->sum + first, offsetof(G(point), x), &new_x);
    L(store)(pairs->sum + first, offsetof(G(point), y), &new_y);
}

/* Multiplies all runs, inverts the product, and takes it apart again from the end (Montgomery). */
static void compute(batch *work, line kind) {
    queue *pairs = &work->waiting[kind];
    if (!pairs->count) return;
    for (size_t i = pairs->count; i % LANES; i++) { /* spare lanes repeat the last pair */
        pairs->left[i] = pairs->left[i - 1];
        pairs->right[i] = pairs->right[i - 1];
        pairs->sum[i] = pairs->sum[i - 1];
    }
    size_t steps = (pairs->count + LANES - 1) / LANES;
    unsigned begun = lanes_begin();
    lanes product, inverse;
    load_y(&product, pairs->left); /* any factor but 0 will do: it cancels */
    for (size_t i = 0; i < steps; i++) {
        find_run(&work->steps[i].run, kind, pairs->left + i * LANES, pairs->right + i * LANES);
        work->steps[i].before = product;
        L(mul)(&product, &product, &work->steps[i].run);
    }
    invert_lanes(&product, doublings_for(kind));
    for (size_t i = steps; i--;) {
        L(mul)(&inverse, &product, &work->steps[i].before);
        L(mul)(&product, &product, &work->steps[i].run);
        draw(pairs, i * LANES, kind, &work->steps[i].run, &inverse);
    }
    lanes_end(begun);
    pairs->count = 0;
}

INLINE void enqueue(batch *work, line kind, G(point) *sum, term left, term right) {
    queue *pairs = &work->waiting[kind];
    pairs->left[pairs->count] = left;
    pairs->right[pairs->count] = right;
    pairs->sum[pairs->count] = sum;
    if (++pairs->count == BATCH_PAIRS_MAX) compute(work, kind);
}

/* Sorts out all that would have a run of 0. */
static void add_later(batch *work, G(point) *sum, term left, term right) {
    const G(point) *p = point_of(left), *q = point_of(right);
    if (G(is_infinity)(p))
        evaluate(sum, right);
    else if (G(is_infinity)(q))
        evaluate(sum, left);
    else if (!F(equal)(&p->x, &q->x))
        enqueue(work, CHORD, sum, left, right);
    else if (F(equal)(&p->y, &q->y) == ((left & 1) == (right & 1)))
        enqueue(work, TANGENT, sum, left, right);
    else
        memset(sum, 0, sizeof *sum);
}

static void finish(batch *work) {
    compute(work, CHORD);
    compute(work, TANGENT);
}
