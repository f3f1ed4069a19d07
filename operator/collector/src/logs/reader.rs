//! Splits a container's log into lines with their times. Leaves out what was read before, and the end of long lines.

use crate::record::MAX_BYTES;
use futures::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt};
use jiff::Timestamp;
use std::io;

pub struct Reader<Stream> {
    stream: Stream,
    /// It stays as it is, because the times of standard output and standard error are not quite in order.
    after: Timestamp,
}

/// What to ask a node for. It takes whole seconds, and the client would round up.
pub fn since(position: Timestamp) -> Option<Timestamp> {
    Timestamp::from_second(position.as_second()).ok()
}

impl<Stream: AsyncBufRead + Unpin> Reader<Stream> {
    pub fn new(stream: Stream, after: Timestamp) -> Self {
        Self { stream, after }
    }

    pub async fn next(&mut self) -> io::Result<Option<(Timestamp, String)>> {
        loop {
            let (line, mut is_whole) = self.next_piece().await?;
            if line.is_empty() {
                return Ok(None);
            }
            while !is_whole {
                (_, is_whole) = self.next_piece().await?;
            }
            // A line without a time is the node's own remark, such as that the log is gone.
            if let Some((time, text)) = String::from_utf8_lossy(&line).trim_end().split_once(' ')
                && let Ok(time) = time.parse::<Timestamp>()
                && time > self.after
            {
                return Ok(Some((time, text.to_owned())));
            }
        }
    }

    /// And whether it ends a line.
    async fn next_piece(&mut self) -> io::Result<(Vec<u8>, bool)> {
        let mut piece = Vec::new();
        let mut limited = (&mut self.stream).take(MAX_BYTES as u64);
        limited.read_until(b'\n', &mut piece).await?;
        let is_last = piece.len() < MAX_BYTES || piece.ends_with(b"\n");
        Ok((piece, is_last))
    }
}
