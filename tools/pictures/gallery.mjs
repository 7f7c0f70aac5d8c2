export async function gallery(_page) {}
