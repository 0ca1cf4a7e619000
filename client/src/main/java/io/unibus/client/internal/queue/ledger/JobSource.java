package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.protocol.Endpoint;

/** The signed record of a job or of its schedule. */
public record JobSource(Endpoint submitter, JobTerms terms, RecordRef record) {}
