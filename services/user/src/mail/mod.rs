//! Mail: what it says (`text`, from the folder `templates`), how it becomes a message (`message`), how the server takes it (`smtp`), and the loop
//! that sends what waits (`sender`). Who gets a mail is decided in `job::mails`.

pub mod kind;
mod message;
mod metrics;
mod preview;
mod sender;
mod settings;
mod smtp;
mod text;

pub use metrics::MailMetrics;
pub use preview::preview;
pub use sender::{MailSender, SentBatch, send_due};
pub use settings::{Letterhead, MailServer, MailSettings, Tls};
pub use smtp::Smtp;
pub use text::MailData;
