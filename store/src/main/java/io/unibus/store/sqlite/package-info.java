/**
 * Implements the store of a single node: one SQLite file with its write-ahead log. Only {@link
 * io.unibus.store.sqlite.SqliteErrors} reads SQLite's result codes, and only {@link
 * io.unibus.store.sqlite.TransactionWriter} begins write transactions. Each query for records checks their
 * checksums; see {@link io.unibus.store.sqlite.RecordTable}.
 */
@NullMarked
package io.unibus.store.sqlite;

import org.jspecify.annotations.NullMarked;
